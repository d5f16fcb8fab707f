package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.transaction.context.RequiresNew;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagationHosts;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

/** Tests that {@code concordat.participant.requires-new} reaches the policy of a service's scopes. */
class RequiresNewBindingTest {

    private static final String NAME = "concordat.participant.requires-new";

    private static RequiresNew.@Nullable Mode modeOf(MockEnvironment environment) {
        return ScopeConfiguration.concordatScopePolicy(
                        environment, Signatures.NONE, new OutgoingCalls(new PropagationHosts(List.of(), List.of())))
                .requiresNew();
    }

    @Test
    void propertyIsUnsetByDefaultAndHasTwoValues() {
        assertThat(modeOf(new MockEnvironment())).isNull();
        assertThat(modeOf(new MockEnvironment().withProperty(NAME, "join"))).isEqualTo(RequiresNew.Mode.JOIN);
        assertThat(modeOf(new MockEnvironment().withProperty(NAME, "independent")))
                .isEqualTo(RequiresNew.Mode.INDEPENDENT);
    }

    @Test
    void environmentVariableSetsIt() {
        MockEnvironment environment = new MockEnvironment();
        environment
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                        Map.of("CONCORDAT_PARTICIPANT_REQUIRESNEW", "join")));

        assertThat(modeOf(environment)).isEqualTo(RequiresNew.Mode.JOIN);
    }

    @Test
    void otherValueIsRejected() {
        assertThatThrownBy(() -> modeOf(new MockEnvironment().withProperty(NAME, "true")))
                .hasMessageContaining(NAME);
    }
}
