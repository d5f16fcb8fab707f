package dev.concordat.coordinator.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SeldomTest {

    private long now = Long.MAX_VALUE - 5;
    private final Seldom seldom = new Seldom(() -> now);

    @Test
    void allowsTheSameMessageOnceAMinuteAndAnyOnceASecond() {
        assertThat(seldom.allows("a")).isTrue();
        assertThat(seldom.allows("b")).isFalse();

        now += Duration.ofSeconds(2).toNanos();
        assertThat(seldom.allows("a")).isFalse();
        assertThat(seldom.allows("b")).isTrue();

        now += Duration.ofMinutes(1).toNanos();
        assertThat(seldom.allows("b")).isTrue();
    }
}
