package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.support.ExpiringCache;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the searches for the call site of one kind of work, because a stack walk costs as much as a statement. Each kind gets
 * {@value #BURST} searches, and then ten a second. Thread-safe.
 */
final class SiteSampler {

    static final int BURST = 100;

    private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
    private static final long BURST_NANOS = (BURST - 1) * INTERVAL_NANOS;
    private static final int MAX_KINDS = 10_000;

    private final LongSupplier nanos;
    private final ExpiringCache<Integer, AtomicLong> nextSearches;

    SiteSampler(LongSupplier nanos) {
        this.nanos = nanos;
        this.nextSearches = new ExpiringCache<>(MAX_KINDS, Duration.ofDays(1), nanos);
    }

    /** Returns whether the caller is to search for the call site of this kind of work. */
    boolean tryAcquire(int kind) {
        long now = nanos.getAsLong();
        AtomicLong nextSearch = nextSearches.getOrLoad(kind, () -> new AtomicLong(now - BURST_NANOS));
        long next = nextSearch.get();
        return now - next >= 0
                && nextSearch.compareAndSet(next, now - Math.min(now - next, BURST_NANOS) + INTERVAL_NANOS);
    }
}
