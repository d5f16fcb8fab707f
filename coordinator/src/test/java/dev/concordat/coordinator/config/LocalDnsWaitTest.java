package dev.concordat.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the wait for the node's host name to resolve, without real lookups or sockets. */
class LocalDnsWaitTest {

    private static final String NAME = "concordat-0.concordat-nodes";

    private Duration waited = Duration.ZERO;

    private LocalDnsWait resolvingAfter(Duration delay) {
        return new LocalDnsWait(host -> waited.compareTo(delay) >= 0, time -> waited = waited.plus(time));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 31})
    void waitsUntilTheNameResolvesToThisMachine(int seconds) {
        resolvingAfter(Duration.ofSeconds(seconds)).await(NAME);

        assertThat(waited).hasSeconds(seconds);
    }

    @Test
    void failsWithTheRemedyIfItNeverDoes() {
        assertThatThrownBy(() -> resolvingAfter(Duration.ofDays(1)).await(NAME))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContainingAll("concordat.raft.address", NAME, "40 s");
        assertThat(waited).isEqualTo(LocalDnsWait.TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1", "[2001:db8::1]"})
    void doesNotWaitForAnIpAddress(String address) {
        resolvingAfter(Duration.ofDays(1)).await(address);

        assertThat(waited).isZero();
    }
}
