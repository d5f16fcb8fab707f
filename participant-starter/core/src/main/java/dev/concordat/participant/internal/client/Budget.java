package dev.concordat.participant.internal.client;

import java.time.Duration;

/**
 * How long a request to the coordinators may take.
 *
 * @param whole from its begin to an answer
 * @param refused as long as every node that was asked has refused it; not more than the whole
 */
record Budget(Duration whole, Duration refused) {

    /** Of what coordinators take for a time. */
    private static final Duration SHORTEST = Duration.ofMillis(1);

    Budget {
        refused = refused.compareTo(whole) < 0 ? refused : whole;
    }

    /** The same time whatever the answers are. */
    static Budget of(Duration whole) {
        return new Budget(whole, whole);
    }

    /** For votes that are asked for: they must be there before nobody waits for the decision any more. */
    Duration voting() {
        Duration most = whole.multipliedBy(2).dividedBy(3);
        Duration left = refused.compareTo(most) < 0 ? refused : most;
        return left.compareTo(SHORTEST) < 0 ? SHORTEST : left;
    }
}
