package dev.concordat.coordinator.runtime;

import java.time.Duration;

/**
 * Decides how often and how long a log call is retried after a rejection or an unknown outcome. Once an attempt had an
 * unknown outcome, a later rejection does not prove that the call had no effect. Pure: the time is passed in.
 */
final class RetryPlan {

    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(20);
    private static final Duration MAX_BACKOFF = Duration.ofMillis(200);

    private final long deadline;
    private Duration backoff = INITIAL_BACKOFF;
    private boolean outcomeUnknown;

    /**
     * Creates the plan for one call.
     *
     * @param nanos the start of the first attempt, by a monotonic clock
     * @param timeout how long new attempts may be started
     */
    RetryPlan(long nanos, Duration timeout) {
        this.deadline = nanos + timeout.toNanos();
    }

    /**
     * Handles a failed attempt.
     *
     * @return how long to wait before the next attempt
     * @throws RuntimeException the failure to report to the caller, if there will be no further attempt
     */
    Duration afterFailure(RuntimeException failure, long nanos) {
        outcomeUnknown |= failure instanceof IndeterminateException;
        if (nanos - deadline >= 0
                || failure instanceof OverloadedException
                || failure instanceof InsufficientSpaceException) {
            throw outcomeUnknown ? asIndeterminate(failure) : failure;
        }
        Duration current = backoff;
        Duration doubled = backoff.multipliedBy(2);
        backoff = doubled.compareTo(MAX_BACKOFF) < 0 ? doubled : MAX_BACKOFF;
        return current;
    }

    private static IndeterminateException asIndeterminate(RuntimeException failure) {
        return failure instanceof IndeterminateException indeterminate
                ? indeterminate
                : new IndeterminateException("the outcome of an earlier attempt is unknown", failure);
    }
}
