package dev.concordat.coordinator.transaction;

import java.time.Duration;
import java.time.Instant;

/**
 * A point in log time, which is the largest leader timestamp of any entry so far (R4).
 *
 * @param millis milliseconds since the epoch
 */
public record LogTime(long millis) implements Comparable<LogTime> {

    /** The time before the first entry. */
    public static final LogTime ZERO = new LogTime(0);

    private static final Duration MAX_DURATION = Duration.ofMillis(Long.MAX_VALUE);
    private static final Duration MIN_DURATION = MAX_DURATION.negated();

    public Instant instant() {
        return Instant.ofEpochMilli(millis);
    }

    /** Adds the duration, clamped between the epoch and the maximum, because applying an entry must not overflow. */
    public LogTime plus(Duration duration) {
        return plusMillis(millisOf(duration));
    }

    /** Subtracts the duration, clamped between the epoch and the maximum. */
    public LogTime minus(Duration duration) {
        return plusMillis(-millisOf(duration));
    }

    private LogTime plusMillis(long delta) {
        long from = Math.max(0, millis);
        return new LogTime(delta > Long.MAX_VALUE - from ? Long.MAX_VALUE : Math.max(0, from + delta));
    }

    private static long millisOf(Duration duration) {
        if (duration.compareTo(MAX_DURATION) > 0) {
            return Long.MAX_VALUE;
        }
        return duration.compareTo(MIN_DURATION) < 0 ? -Long.MAX_VALUE : duration.toMillis();
    }

    public boolean isBefore(LogTime other) {
        return millis < other.millis;
    }

    public static LogTime max(LogTime a, LogTime b) {
        return a.isBefore(b) ? b : a;
    }

    public static LogTime min(LogTime a, LogTime b) {
        return a.isBefore(b) ? a : b;
    }

    @Override
    public int compareTo(LogTime other) {
        return Long.compare(millis, other.millis);
    }
}
