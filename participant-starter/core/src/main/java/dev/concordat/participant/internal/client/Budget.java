package dev.concordat.participant.internal.client;

import java.time.Duration;

/**
 * The time limits of a request to the coordinators.
 *
 * @param whole the limit from the start of the request to a response
 * @param refused the limit that applies while every contacted node has rejected the request; at most {@code whole}
 */
record Budget(Duration whole, Duration refused) {

    /** The shortest duration that coordinators accept. */
    private static final Duration SHORTEST = Duration.ofMillis(1);

    Budget {
        refused = refused.compareTo(whole) < 0 ? refused : whole;
    }

    /** Returns a budget with one limit, regardless of rejections. */
    static Budget of(Duration whole) {
        return new Budget(whole, whole);
    }

    /** Returns the timeout of a voting round, which must end while the caller is still waiting for the decision. */
    Duration voting() {
        Duration most = whole.multipliedBy(2).dividedBy(3);
        Duration left = refused.compareTo(most) < 0 ? refused : most;
        return left.compareTo(SHORTEST) < 0 ? SHORTEST : left;
    }
}
