package dev.concordat.coordinator.dispatch;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential back-off with a cap. Jitter subtracts up to half, so that branches that failed together retry at
 * different times.
 */
public record BackOff(Duration initial, Duration max, RandomGenerator random) {

    /** The number of doublings after which any cap has been reached. */
    private static final int MAX_DOUBLINGS = 30;

    /**
     * Returns the delay in milliseconds.
     *
     * @param failures consecutive failures, at least one
     */
    public long delayMillis(int failures) {
        long doubled = initial.toMillis() << Math.min(Math.max(0, failures - 1), MAX_DOUBLINGS);
        long capped = Math.max(1, Math.min(doubled, max.toMillis()));
        return capped - random.nextLong(capped / 2 + 1);
    }
}
