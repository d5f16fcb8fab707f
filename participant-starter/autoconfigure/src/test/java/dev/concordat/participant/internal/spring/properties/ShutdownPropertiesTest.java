package dev.concordat.participant.internal.spring.properties;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.env.MockEnvironment;

class ShutdownPropertiesTest {

    @ParameterizedTest
    @CsvSource({
        "unrelated, 1, PT30S",
        "spring.lifecycle.timeout-per-shutdown-phase, 2m, PT2M",
        "concordat.participant.drain, 5s,",
        "server.shutdown, IMMEDIATE,"
    })
    void conversationsGetTheTimeOfRequestsUnlessASettingOverridesIt(
            String property, String value, @Nullable Duration expected) {
        MockEnvironment environment = new MockEnvironment().withProperty(property, value);

        assertThat(ShutdownProperties.requestTimeout(environment).orElse(null)).isEqualTo(expected);
    }
}
