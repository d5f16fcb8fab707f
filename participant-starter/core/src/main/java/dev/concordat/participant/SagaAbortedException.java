package dev.concordat.participant;

import dev.concordat.participant.branch.CancelReason;
import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/** Thrown when a request resumes a saga that has aborted, for example because it has expired or was rejected. */
public class SagaAbortedException extends GlobalTransactionAbortedException {

    private static final long serialVersionUID = 1L;

    private final CancelReason.Kind kind;
    private final @Nullable String text;

    /** Creates an exception with a coordinator's abort reason, and the reason that the saga's cancel handlers get. */
    public SagaAbortedException(TransactionId saga, String reason, CancelReason cancelReason) {
        super(saga, reason, "the saga cannot be resumed, because " + describe(cancelReason), null);
        this.kind = cancelReason.kind();
        this.text = cancelReason.text();
    }

    private static String describe(CancelReason reason) {
        String event = switch (reason.kind()) {
            case REJECTED -> "it was rejected";
            case EXPIRED -> "it has expired";
            case OPERATOR -> "an operator has aborted it";
            case FAILED, TURN_FAILED, STEP_FAILED, UNKNOWN -> "it has aborted";
        };
        return reason.text() == null ? event : event + ": " + reason.text();
    }

    /** Returns why the saga has aborted. */
    public CancelReason cancelReason() {
        return new CancelReason(kind, text);
    }

    /** Returns false, because an aborted saga can never be resumed. */
    @Override
    public boolean isTransient() {
        return false;
    }
}
