package dev.concordat.verification.chaos.oracle;

/** The meaning of a coordinator's response for a transaction (contract.md, section 2). */
public enum ObservedResult {
    COMMITTED,
    ABORTED,

    /** Known and undecided. */
    ACTIVE,

    /** Decided, but the response does not reveal the decision. */
    DECIDED,

    /** Unknown to the coordinator. */
    ABSENT,

    /** Rejected, with the guarantee that this call decided nothing. */
    REFUSED,

    /** Too old to be remembered. */
    FORGOTTEN,

    /** No usable response, so the call may or may not have taken effect. */
    UNKNOWN,

    /** A response that the contract does not allow for this call. */
    UNEXPECTED;

    boolean isDecision() {
        return this == COMMITTED || this == ABORTED;
    }

    boolean isUndecided() {
        return this == ACTIVE || this == ABSENT;
    }
}
