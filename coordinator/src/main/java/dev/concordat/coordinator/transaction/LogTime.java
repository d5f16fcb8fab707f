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

    private static final Duration LONGEST = Duration.ofMillis(Long.MAX_VALUE);
    private static final Duration SHORTEST = LONGEST.negated();

    public Instant instant() {
        return Instant.ofEpochMilli(millis);
    }

    /** Adds the duration, clamped between the epoch and the maximum, because applying an entry must not overflow. */
    public LogTime plus(Duration duration) {
        return moved(millisOf(duration));
    }

    /** Subtracts the duration, clamped between the epoch and the maximum. */
    public LogTime minus(Duration duration) {
        return moved(-millisOf(duration));
    }

    private LogTime moved(long by) {
        long from = Math.max(0, millis);
        return new LogTime(by > Long.MAX_VALUE - from ? Long.MAX_VALUE : Math.max(0, from + by));
    }

    private static long millisOf(Duration duration) {
        if (duration.compareTo(LONGEST) > 0) {
            return Long.MAX_VALUE;
        }
        return duration.compareTo(SHORTEST) < 0 ? -Long.MAX_VALUE : duration.toMillis();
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
