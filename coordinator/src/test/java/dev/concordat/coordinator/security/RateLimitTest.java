package dev.concordat.coordinator.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RateLimitTest {

    private static final long START = Long.MAX_VALUE - 7;
    private static final Caller ALICE = caller("alice");

    private static Caller caller(String name) {
        return Caller.named(name, Set.of(Role.CLIENT));
    }

    private static long admitted(RateLimit limit, Caller caller, long calls, long now) {
        return LongStream.range(0, calls)
                .filter(call -> limit.tryAcquire(caller, now))
                .count();
    }

    @Test
    void allowsABurstAndThenTheRatePerSecond() {
        RateLimit limit = new RateLimit(10);

        assertThat(admitted(limit, ALICE, 50, START)).isEqualTo(10);
        assertThat(admitted(limit, ALICE, 50, START + Duration.ofMillis(99).toNanos()))
                .isZero();
        assertThat(admitted(limit, ALICE, 50, START + Duration.ofMillis(100).toNanos()))
                .isEqualTo(1);
        assertThat(admitted(limit, ALICE, 50, START + Duration.ofMillis(600).toNanos()))
                .isEqualTo(5);
        assertThat(admitted(limit, ALICE, 50, START + Duration.ofHours(1).toNanos()))
                .isEqualTo(10);
    }

    @Test
    void oneCallerDoesNotSlowAnother() {
        RateLimit limit = new RateLimit(1);

        assertThat(admitted(limit, ALICE, 5, START)).isEqualTo(1);
        assertThat(admitted(limit, caller("bob"), 5, START)).isEqualTo(1);
    }

    @Test
    void zeroRateMeansUnlimited() {
        RateLimit limit = new RateLimit(0);

        assertThat(admitted(limit, ALICE, 100_000, START)).isEqualTo(100_000);
        assertThat(limit.callers()).isZero();
    }

    @Test
    void evictsIdleCallersForNewOnes() {
        RateLimit limit = new RateLimit(2);
        for (int i = 0; i < RateLimit.MAX_CALLERS; i++) {
            limit.tryAcquire(caller("c" + i), START);
        }

        assertThat(limit.tryAcquire(ALICE, START)).isFalse();
        assertThat(limit.tryAcquire(caller("c1"), START)).isTrue();
        assertThat(limit.tryAcquire(ALICE, START + Duration.ofMillis(501).toNanos()))
                .isTrue();
        assertThat(limit.callers()).isEqualTo(2);
    }
}
