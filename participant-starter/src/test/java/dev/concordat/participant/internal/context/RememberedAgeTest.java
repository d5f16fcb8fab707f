package dev.concordat.participant.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests entries that expire while the cache is not accessed. */
class RememberedAgeTest {

    private long now;
    private final ExpiringCache<String, Integer> some = new ExpiringCache<>(3, Duration.ofNanos(10), () -> now);

    @Test
    void expiredEntryIsCountedAsForgotten() {
        some.put("a", 1);
        now += 10;

        assertThat(some.forgotten()).isOne();
    }

    @Test
    void expiredEntryIsNotFoundByAPredicate() {
        some.put("a", 1);
        assertThat(some.any("a"::equals)).isTrue();
        assertThat(some.any("b"::equals)).isFalse();

        now += 10;

        assertThat(some.any("a"::equals)).isFalse();
    }
}
