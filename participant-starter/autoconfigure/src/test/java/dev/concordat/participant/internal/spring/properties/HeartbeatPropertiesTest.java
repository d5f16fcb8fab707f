package dev.concordat.participant.internal.spring.properties;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;

class HeartbeatPropertiesTest {

    private static Optional<Duration> timeout(String value) {
        return HeartbeatProperties.timeout(new MockEnvironment().withProperty("concordat.heartbeat-timeout", value));
    }

    @Test
    void heartbeatsAreOnByDefault() {
        assertThat(HeartbeatProperties.timeout(new MockEnvironment())).contains(Duration.ofSeconds(5));
    }

    @ParameterizedTest
    @CsvSource({"3s, PT3S", "PT1M, PT1M", "1d, P1D"})
    void explicitValueWins(String value, Duration expected) {
        assertThat(timeout(value)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "OFF ", "false", "0", "0s"})
    void heartbeatsCanBeTurnedOff(String value) {
        assertThat(timeout(value)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "5, no unit",
        "2999ms, less than 3s",
        "-5s, less than 3s",
        "25h, longer than a day",
        "true, not a duration",
        "'', not a duration"
    })
    void rejectsAnUnusableValue(String value, String reason) {
        assertThatThrownBy(() -> timeout(value))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("concordat.heartbeat-timeout is '" + value + "'", reason);
    }
}
