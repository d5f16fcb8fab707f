package dev.concordat.participant.internal.transaction.context;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.support.ExpiringCache;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests entries that expire while the cache is not accessed. */
class ExpiringCacheIdleTest {

    private long now;
    private final ExpiringCache<String, Integer> cache = new ExpiringCache<>(3, Duration.ofNanos(10), () -> now);

    @Test
    void expiredEntryIsNotFoundByAPredicate() {
        cache.put("a", 1);
        assertThat(cache.anyKeyMatches("a"::equals)).isTrue();
        assertThat(cache.anyKeyMatches("b"::equals)).isFalse();

        now += 10;

        assertThat(cache.anyKeyMatches("a"::equals)).isFalse();
    }
}
