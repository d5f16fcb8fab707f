package dev.concordat.coordinator.security;

import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits each caller to a number of requests per second, with bursts of the same size. It uses the generic cell rate
 * algorithm, which stores one timestamp per caller: when its next request would be due at an even rate. Thread-safe.
 */
public final class RateLimit {

    /** The maximum number of callers tracked. One that has been idle for a second can be evicted without effect. */
    static final int MAX_CALLERS = 10_000;

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final long interval;
    private final ConcurrentHashMap<String, Long> nextAllowedAt = new ConcurrentHashMap<>();

    /**
     * Creates the limit.
     *
     * @param perSecond requests per second for each caller; 0 for no limit
     */
    public RateLimit(int perSecond) {
        if (perSecond < 0) {
            throw new IllegalArgumentException("the rate limit must not be negative");
        }
        this.interval = perSecond == 0 ? 0 : SECOND / perSecond;
    }

    /**
     * Counts and admits a request unless it exceeds the limit, in which case another is admitted within a second.
     *
     * @param now a reading of {@link System#nanoTime()}
     */
    public boolean tryAcquire(Caller caller, long now) {
        if (interval == 0) {
            return true;
        }
        if (nextAllowedAt.size() >= MAX_CALLERS && !nextAllowedAt.containsKey(caller.name())) {
            nextAllowedAt.values().removeIf(due -> due - now < 0);
            if (nextAllowedAt.size() >= MAX_CALLERS) {
                return false;
            }
        }
        boolean[] admitted = new boolean[1];
        nextAllowedAt.compute(caller.name(), (name, previous) -> {
            long next = previous == null || previous - now < 0 ? now : previous;
            admitted[0] = next - now <= SECOND - interval;
            return admitted[0] ? next + interval : previous;
        });
        return admitted[0];
    }

    int callers() {
        return nextAllowedAt.size();
    }
}
