package dev.concordat.participant.internal.jdbc.lostupdate;

/** How an execution has ended. */
public enum ExecutionOutcome {
    /** It has changed rows, or has a result. */
    SUCCEEDED,
    NO_ROWS,
    /** Some entries of a batch may have been applied. */
    FAILED
}
