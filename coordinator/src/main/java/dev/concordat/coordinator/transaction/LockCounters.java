package dev.concordat.coordinator.transaction;

import java.time.Duration;

/**
 * What the lock table remembers of past grants.
 *
 * @param lastToken the highest token so far
 * @param longestTtl the longest ttl so far, for which a restored cluster grants no timed lock
 * @param closedUntil the end of that period; {@link LogTime#ZERO} if there was none
 */
public record LockCounters(long lastToken, Duration longestTtl, LogTime closedUntil) {

    static final LockCounters INITIAL = new LockCounters(0, Duration.ZERO, LogTime.ZERO);

    /** Leaves room for 2,048 grants per millisecond. */
    private static final int SEQUENCE_BITS = 11;

    /** A time in the year 2108. Its tokens are still below 2^53, which any JSON parser reads exactly. */
    private static final long LATEST_MILLIS = (1L << 42) - (1L << 35);

    /**
     * Advances to the next token, which is at least the given time shifted into the high bits. That is beyond any token
     * that another cluster, or this one before a restore, had reached by that time (R12).
     */
    LockCounters next(LogTime time) {
        long minimum = Math.min(time.millis(), LATEST_MILLIS) << SEQUENCE_BITS;
        return new LockCounters(Math.max(lastToken, minimum) + 1, longestTtl, closedUntil);
    }

    LockCounters withTtl(Duration ttl) {
        return ttl.compareTo(longestTtl) > 0 ? new LockCounters(lastToken, ttl, closedUntil) : this;
    }

    LockCounters restored(LogTime lostUntil) {
        return longestTtl.isZero() ? this : new LockCounters(lastToken, longestTtl, lostUntil.plus(longestTtl));
    }
}
