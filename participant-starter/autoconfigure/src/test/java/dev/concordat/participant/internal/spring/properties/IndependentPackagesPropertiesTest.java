package dev.concordat.participant.internal.spring.properties;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;

class IndependentPackagesPropertiesTest {

    @ParameterizedTest
    @ValueSource(strings = {"com.example.*", "com.example.", "com/example"})
    void rejectsInvalidPackageOrClassNames(String name) {
        MockEnvironment environment =
                new MockEnvironment().withProperty("concordat.participant.independent-packages", "org.locks," + name);

        assertThatThrownBy(() -> IndependentPackagesProperties.read(environment))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("'" + name + "'");
    }
}
