package dev.concordat.coordinator.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LogRateLimiterTest {

    private long now = Long.MAX_VALUE - 5;
    private final LogRateLimiter logRateLimiter = new LogRateLimiter(() -> now);

    @Test
    void allowsTheSameMessageOnceAMinuteAndAnyOnceASecond() {
        assertThat(logRateLimiter.tryAcquire("a")).isTrue();
        assertThat(logRateLimiter.tryAcquire("b")).isFalse();

        now += Duration.ofSeconds(2).toNanos();
        assertThat(logRateLimiter.tryAcquire("a")).isFalse();
        assertThat(logRateLimiter.tryAcquire("b")).isTrue();

        now += Duration.ofMinutes(1).toNanos();
        assertThat(logRateLimiter.tryAcquire("b")).isTrue();
    }
}
