package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.support.ExpiringCache;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.ConcurrentReferenceHashMap.ReferenceType;

/** Caches the result of parsing each SQL text. Thread-safe. */
public final class SqlCache<T> {

    private static final int MAX_CACHED = 2_000;
    private static final int MAX_CACHED_LENGTH = 16_384;
    private static final Duration TTL = Duration.ofHours(1);

    private final ExpiringCache<String, T> usual = new ExpiringCache<>(MAX_CACHED, TTL, System::nanoTime);

    /** Longer texts rarely repeat, but one execution needs the result several times. The garbage collector empties this map. */
    private final Map<String, T> large = new ConcurrentReferenceHashMap<>(16, ReferenceType.WEAK);

    private final Function<String, T> parser;

    public SqlCache(Function<String, T> parser) {
        this.parser = parser;
    }

    public T get(String sql) {
        if (sql.length() <= MAX_CACHED_LENGTH) {
            return usual.getOrLoad(sql, () -> parser.apply(sql));
        }
        // Not computeIfAbsent, which would parse under the map's lock.
        T parsed = Objects.requireNonNullElseGet(large.get(sql), () -> parser.apply(sql));
        large.putIfAbsent(sql, parsed);
        return parsed;
    }

    /** Replaces the result for a text, until it is evicted. */
    public void put(String sql, T parsed) {
        if (sql.length() <= MAX_CACHED_LENGTH) {
            usual.put(sql, parsed);
        } else {
            large.put(sql, parsed);
        }
    }
}
