package dev.concordat.participant;

import dev.concordat.participant.branch.CancelReason;
import dev.concordat.protocol.TransactionId;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A saga as the coordinators have returned it.
 *
 * @param id the saga's id
 * @param state where it stands
 * @param finished whether it is decided, and every step has been confirmed or cancelled
 * @param deadline when it expires; null once it is decided
 * @param reason why it was aborted; null in any other state
 */
public record SagaStatus(
        TransactionId id,
        State state,
        boolean finished,
        @Nullable Instant deadline,
        @Nullable CancelReason reason) {

    /** Where a saga stands. */
    public enum State {
        /** A request is running in it, or the steps of a failed turn are being cancelled. */
        RUNNING,
        /** It can be resumed. */
        SUSPENDED,
        /** The decision is to commit. */
        COMMITTED,
        /** The decision is to abort. */
        ABORTED
    }
}
