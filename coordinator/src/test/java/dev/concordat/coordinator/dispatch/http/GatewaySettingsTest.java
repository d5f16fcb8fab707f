package dev.concordat.coordinator.dispatch.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class GatewaySettingsTest {

    private static final Duration MILLI = Duration.ofMillis(1);

    private static void refused(String cluster, Duration connect, Duration response, int bytes, int all, int each) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new GatewaySettings(cluster, null, connect, response, bytes, all, each, null));
    }

    @Test
    void everyLimitMustBeAtLeastOne() {
        assertThatCode(() -> new GatewaySettings("c", null, MILLI, MILLI, 1, 1, 1, null))
                .doesNotThrowAnyException();
        refused(" ", MILLI, MILLI, 1, 1, 1);
        refused("c", Duration.ZERO, MILLI, 1, 1, 1);
        refused("c", MILLI, Duration.ZERO, 1, 1, 1);
        refused("c", MILLI, MILLI, 0, 1, 1);
        refused("c", MILLI, MILLI, 1, 0, 1);
        refused("c", MILLI, MILLI, 1, 1, 0);
    }

    @Test
    void toStringHidesTheToken() {
        assertThat(GatewaySettings.defaults("cluster-1", () -> "secret", null).toString())
                .contains("cluster-1")
                .doesNotContain("secret");
    }
}
