package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.AbortPrefix;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Thrown when the global transaction aborted. None of its branches is or will be committed, so the work can be retried
 * in a new transaction.
 */
@ResponseStatus(HttpStatus.CONFLICT)
public class GlobalTransactionAbortedException extends GlobalTransactionException {

    private static final long serialVersionUID = 1L;

    private final String reason;

    /** Creates an exception with a coordinator's abort reason, or one of the starter's such as {@code lost-call}. */
    public GlobalTransactionAbortedException(
            TransactionId transaction, String reason, @Nullable String detail, @Nullable Throwable cause) {
        super(transaction, "aborted (" + reason + ")" + (detail == null ? "" : ": " + detail), cause);
        this.reason = reason;
    }

    /** Returns the reason code, such as {@code vote-refused}, {@code deadline-passed} or {@code lost-call}. */
    public String reason() {
        return reason;
    }

    /**
     * Returns whether the {@link #reason()} is temporary, as a timeout or an unreachable service is, so that the same work may
     * succeed in a new transaction. That includes {@code vote-refused} after a serialization failure. Otherwise it is false if that
     * depends on the cause, and for a reason that this version does not know.
     */
    public boolean isTransient() {
        return switch (reason) {
            case "deadline-passed",
                    "coordinator-unavailable",
                    "deadlock",
                    "lost-call",
                    "turn-cancelled",
                    "participant-unreachable",
                    "prepare-timeout",
                    "in-doubt-inquiry" -> true;
            case "vote-refused" ->
                AbortPrefix.SERIALIZATION_FAILURE.find(getMessage()).isPresent();
            default -> false;
        };
    }
}
