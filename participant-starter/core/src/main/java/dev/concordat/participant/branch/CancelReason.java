package dev.concordat.participant.branch;

import org.jspecify.annotations.Nullable;

/**
 * Why a saga was aborted, or why a cancel handler runs.
 *
 * @param kind what has happened
 * @param text the reason of a rejection or of an operator, or a description of a failure. It is plain text, which a page must escape
 */
public record CancelReason(Kind kind, @Nullable String text) {

    /** What has happened. */
    public enum Kind {
        /** {@code SagaOperations.abort} was called. */
        REJECTED,
        /** The timeout has passed. */
        EXPIRED,
        /** An operator has aborted the transaction, or requested the cancel. */
        OPERATOR,
        /** The transaction has aborted for another reason, such as an exception. */
        FAILED,
        /** The step's turn has failed or its process has died. The saga stays open. */
        TURN_FAILED,
        /** The try, or the call that ran it, has failed, and any transaction has committed without it. */
        STEP_FAILED,
        /** The coordinators have no decision, have forgotten it, or are of a version that gives no reasons. */
        UNKNOWN
    }
}
