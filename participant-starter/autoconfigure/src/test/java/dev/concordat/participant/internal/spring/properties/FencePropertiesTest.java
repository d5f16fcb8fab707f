package dev.concordat.participant.internal.spring.properties;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FencePropertiesTest {

    @ParameterizedTest
    @ValueSource(strings = {"7d", "168h", "P7D", " 7d "})
    void acceptsSpringAndIsoDurations(String text) {
        assertThat(new FenceProperties(text).retention()).contains(Duration.ofDays(7));
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "OFF", "false", "never", "0", "0s", "PT0S", "-1"})
    void canBeSwitchedOff(String text) {
        assertThat(new FenceProperties(text).retention()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"7", "", "a week", "-7d", "99999999d", "true"})
    void rejectsEverythingElseWithTheRemedy(String text) {
        assertThatThrownBy(() -> new FenceProperties(text).retention())
                .isInstanceOfSatisfying(InvalidSettingException.class, invalid -> {
                    assertThat(invalid).hasMessageContaining("fence-retention is '" + text + "'");
                    assertThat(invalid.remedy()).contains("7d", "off");
                });
    }
}
