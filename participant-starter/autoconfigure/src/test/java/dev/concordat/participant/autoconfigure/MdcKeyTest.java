package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagationHosts;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.MDC;
import org.springframework.mock.env.MockEnvironment;

/** Tests {@code concordat.mdc-key}. */
class MdcKeyTest {

    @ParameterizedTest
    @CsvSource({"xid, xid", "off, ''", "false, ''", "'', ''"})
    void renamesOrRemovesTheKey(String value, String key) {
        TransactionId id = TransactionId.of(2, new byte[TransactionId.RANDOM_BYTES]);
        BranchScope scope = TestDefaults.scope(
                id,
                BranchRegistry.ofInitiator(new ParticipantName("shop"), false),
                Duration.ofMinutes(1),
                System::nanoTime);
        scope.setPolicy(
                ScopeConfiguration.concordatScopePolicy(
                        new MockEnvironment().withProperty("concordat.mdc-key", value),
                        Signatures.NONE,
                        new OutgoingCalls(new PropagationHosts(List.of(), List.of()))),
                false);
        MDC.clear();

        try (BranchScope.Binding inside = scope.bind()) {
            assertThat(context()).isEqualTo(key.isEmpty() ? Map.of() : Map.of(key, id.value()));
            try (BranchScope.Binding outside = BranchScope.bindNone()) {
                assertThat(context()).isEmpty();
            }
        }

        assertThat(context()).isEmpty();
    }

    private static Map<String, String> context() {
        return Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
    }
}
