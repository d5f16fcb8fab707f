package dev.concordat.coordinator.dispatch;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential back-off with a cap. Jitter subtracts up to half, so that branches that failed together retry at
 * different times.
 */
record BackOff(Duration first, Duration most, RandomGenerator random) {

    /** The number of doublings after which any cap has been reached. */
    private static final int MAX_DOUBLINGS = 30;

    /**
     * Returns the delay in milliseconds.
     *
     * @param failures consecutive failures, at least one
     */
    long millisAfter(int failures) {
        long doubled = first.toMillis() << Math.min(Math.max(0, failures - 1), MAX_DOUBLINGS);
        long full = Math.max(1, Math.min(doubled, most.toMillis()));
        return full - random.nextLong(full / 2 + 1);
    }
}
