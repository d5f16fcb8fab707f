package dev.concordat.participant.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests which entries are evicted, and when. */
class ExpiringCacheTest {

    private long now = Long.MAX_VALUE - 5;
    private final ExpiringCache<String, Integer> cache = new ExpiringCache<>(2, Duration.ofNanos(10), () -> now);

    @Test
    void entryIsKeptUntilItExpires() {
        cache.put("a", 1);
        now += 9;
        assertThat(cache.get("a")).contains(1);

        now++;

        assertThat(cache.get("a")).isEmpty();
        assertThat(cache.remove("a")).isEmpty();
    }

    @Test
    void removedEntryIsGone() {
        cache.put("a", 1);

        assertThat(cache.remove("a")).contains(1);
        assertThat(cache.remove("a")).isEmpty();
    }

    @Test
    void oldestEntryIsEvictedWhenFull() {
        cache.put("a", 1);
        cache.put("b", 2);
        cache.put("a", 3);
        cache.put("c", 4);

        assertThat(cache.get("b")).isEmpty();
        assertThat(cache.get("a")).contains(3);
        assertThat(cache.get("c")).contains(4);
    }

    @Test
    void oldestEntryIsEvictedWhenTheKeysExceedAMillionCharacters() {
        String half = "x".repeat(1 << 19);
        cache.put(half, 1);
        cache.put(half, 2);
        cache.put(half.replace('x', 'y'), 3);
        assertThat(cache.get(half)).contains(2);
        cache.remove(half);

        cache.put(half + "z", 4);

        assertThat(cache.all().values()).containsExactly(4);
    }

    @Test
    void expiredEntriesAreEvictedOnInsert() {
        cache.put("a", 1);
        now += 10;
        cache.put("b", 2);

        assertThat(cache.size()).isOne();
    }

    @Test
    void putIfNewSucceedsOncePerLifetime() {
        assertThat(cache.putIfAbsent("a", 1)).isTrue();
        assertThat(cache.putIfAbsent("a", 2)).isFalse();
        assertThat(cache.get("a")).contains(1);

        now += 10;

        assertThat(cache.putIfAbsent("a", 3)).isTrue();
    }
}
