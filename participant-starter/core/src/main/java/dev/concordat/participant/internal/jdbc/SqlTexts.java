package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.context.ExpiringCache;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;

/** Caches the {@link SqlTraits} of each SQL text, with a size limit and an expiry. Thread-safe. */
final class SqlTexts {

    private static final int MAX_REMEMBERED = 2_000;
    private static final Duration KEPT = Duration.ofHours(1);

    private final ExpiringCache<String, SqlTraits> remembered =
            new ExpiringCache<>(MAX_REMEMBERED, KEPT, System::nanoTime);

    SqlTraits traits(String sql) {
        Optional<SqlTraits> known = remembered.get(sql);
        if (known.isPresent()) {
            return known.get();
        }
        SqlTraits found = SqlTraits.read(sql);
        remembered.put(sql, found);
        return found;
    }

    /** Marks all these texts as writing, because one of them wrote although it seemed to only read. */
    void haveWritten(Collection<String> texts) {
        texts.forEach(sql -> remembered.put(sql, traits(sql).writing()));
    }
}
