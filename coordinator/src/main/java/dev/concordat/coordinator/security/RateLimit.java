package dev.concordat.coordinator.security;

import java.time.Duration;
import java.util.Iterator;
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
    private final ConcurrentHashMap<String, Long> due = new ConcurrentHashMap<>();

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
    public boolean admits(Caller caller, long now) {
        if (interval == 0) {
            return true;
        }
        if (due.size() >= MAX_CALLERS && !due.containsKey(caller.name())) {
            forgetIdle(now);
            if (due.size() >= MAX_CALLERS) {
                return false;
            }
        }
        boolean[] admitted = new boolean[1];
        due.compute(caller.name(), (name, before) -> {
            long next = before == null || before - now < 0 ? now : before;
            admitted[0] = next - now <= SECOND - interval;
            return admitted[0] ? next + interval : before;
        });
        return admitted[0];
    }

    private void forgetIdle(long now) {
        for (Iterator<Long> all = due.values().iterator(); all.hasNext(); ) {
            if (all.next() - now < 0) {
                all.remove();
            }
        }
    }

    int callers() {
        return due.size();
    }
}
