package dev.concordat.coordinator.web;

import java.util.concurrent.ThreadLocalRandom;

/**
 * For how long a caller who is refused is asked to stay away: the more were refused lately the longer, as a refusal takes its part of
 * the node too, and of the machine that asks again. Thread-safe.
 */
final class RetryAfterPolicy {

    /** Refusals within a second that make it one second more. */
    private static final int MANY = 50;

    private static final int LONGEST_SECONDS = 10;
    private static final long SECOND = 1_000_000_000;

    private long since;
    private int before;
    private int lately;

    /**
     * Another one is refused.
     *
     * @param nanos a reading of a monotonic clock
     * @return seconds, at random: who was refused together must not come back together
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
