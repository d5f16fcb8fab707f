package dev.concordat.coordinator.runtime;

import java.time.Duration;

/**
 * Decides how often and how long a log call is retried after a rejection or an unknown outcome. Once an attempt had an
 * unknown outcome, a later rejection does not prove that the call had no effect. Pure: the time is passed in.
 */
final class RetryPlan {

    private static final Duration FIRST_PAUSE = Duration.ofMillis(20);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(200);

    private final long end;
    private Duration pause = FIRST_PAUSE;
    private boolean leftOpen;

    /**
     * Creates the plan for one call.
     *
     * @param nanos the start of the first attempt, by a monotonic clock
     * @param patience how long new attempts may be started
     */
    RetryPlan(long nanos, Duration patience) {
        this.end = nanos + patience.toNanos();
    }

    /**
     * Handles a failed attempt.
     *
     * @return how long to wait before the next attempt
     * @throws RuntimeException the failure to report to the caller, if there will be no further attempt
     */
    Duration afterFailure(RuntimeException failure, long nanos) {
        leftOpen |= failure instanceof IndeterminateException;
        if (nanos - end >= 0 || failure instanceof OverloadedException || failure instanceof NoRoomException) {
            throw leftOpen ? stillOpen(failure) : failure;
        }
        Duration current = pause;
        Duration doubled = pause.multipliedBy(2);
        pause = doubled.compareTo(LONGEST_PAUSE) < 0 ? doubled : LONGEST_PAUSE;
        return current;
    }

    private static IndeterminateException stillOpen(RuntimeException failure) {
        return failure instanceof IndeterminateException open
                ? open
                : new IndeterminateException("an earlier attempt was left open", failure);
    }
}
