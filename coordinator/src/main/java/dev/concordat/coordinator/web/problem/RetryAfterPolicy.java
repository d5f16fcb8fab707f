package dev.concordat.coordinator.web.problem;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses the {@code Retry-After} delay for rejected requests. The delay grows with the number of recent rejections,
 * because a rejection also costs resources on this node and on the retrying client. Thread-safe.
 */
final class RetryAfterPolicy {

    /** The number of rejections per second that adds one second to the maximum delay. */
    private static final int MANY = 50;

    private static final int LONGEST_SECONDS = 10;
    private static final long SECOND = 1_000_000_000;

    private long since;
    private int before;
    private int lately;

    /**
     * Records a rejection.
     *
     * @param nanos a reading of a monotonic clock
     * @return the delay in seconds, randomized so that clients rejected together do not retry together
     */
    synchronized int secondsAway(long nanos) {
        long passed = nanos - since;
        if (passed >= SECOND) {
            before = passed < 2 * SECOND ? lately : 0;
            lately = 0;
            since = nanos;
        }
        lately++;
        int longest = Math.min(LONGEST_SECONDS, 2 + Math.max(before, lately) / MANY);
        return ThreadLocalRandom.current().nextInt(1, longest + 1);
    }
}
