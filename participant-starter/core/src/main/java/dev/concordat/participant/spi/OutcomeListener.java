package dev.concordat.participant.spi;

import dev.concordat.participant.branch.BranchKey;

/**
 * Receives the outcome of each branch that this instance finishes, in any resource. Declare it as a bean. It is a hint, for example
 * to wake a relay: a notification can be repeated, and is lost if the process stops.
 */
@FunctionalInterface
public interface OutcomeListener {

    /** Called on a thread of phase two once the outcome is durable. Must not block. */
    void onOutcome(BranchKey branch, boolean committed);
}
