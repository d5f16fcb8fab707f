package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.Outcome;

/** The result that applying a command returns to its proposer. It is the same on every replica. */
public sealed interface Reply {

    /**
     * The transaction in its current state. Its decision is not necessarily the proposed one (R2).
     *
     * @param changed false if the command had been applied before
     */
    record Accepted(GlobalTransaction transaction, boolean changed) implements Reply {}

    /** The outcome for an inquiry. */
    record InquiryOutcome(Outcome outcome) implements Reply {}

    /** A lease was granted or renewed. */
    record Leased(Instance instance) implements Reply {}

    /** The result of an operation on locks. */
    record OfLocks(LockResult result) implements Reply {}

    /** The command was applied and has no result. */
    record NoResult() implements Reply {}

    /** The command was rejected and changed nothing. */
    record Rejected(Rejection rejection) implements Reply {}
}
