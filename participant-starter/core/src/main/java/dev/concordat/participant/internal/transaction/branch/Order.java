package dev.concordat.participant.internal.transaction.branch;

/** A command that a coordinator sends for one branch. */
public enum Order {
    /** Requests the branch's vote. */
    PREPARE,
    /** Executes the decision to commit. */
    COMMIT,
    /** Executes the decision to abort. */
    ABORT
}
