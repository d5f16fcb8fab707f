package dev.concordat.coordinator.web.problem;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses the {@code Retry-After} delay for rejected requests. The delay grows with the number of recent rejections,
 * because a rejection also costs resources on this node and on the retrying client. Thread-safe.
 */
final class RetryAfterPolicy {

    /** The number of rejections per second that adds one second to the maximum delay. */
    private static final int REJECTIONS_PER_STEP = 50;

    private static final int MAX_SECONDS = 10;
    private static final long SECOND = 1_000_000_000;

    private long windowStart;
    private int previousCount;
    private int currentCount;

    /**
     * Records a rejection.
     *
     * @param nanos a reading of a monotonic clock
     * @return the delay in seconds, randomized so that clients rejected together do not retry together
     */
    synchronized int nextDelaySeconds(long nanos) {
        long elapsed = nanos - windowStart;
        if (elapsed >= SECOND) {
            previousCount = elapsed < 2 * SECOND ? currentCount : 0;
            currentCount = 0;
            windowStart = nanos;
        }
        currentCount++;
        int max = Math.min(MAX_SECONDS, 2 + Math.max(previousCount, currentCount) / REJECTIONS_PER_STEP);
        return ThreadLocalRandom.current().nextInt(1, max + 1);
    }
}
