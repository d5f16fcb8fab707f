package dev.concordat.participant.tcc;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by the cancel handler of a saga step when retrying cannot help. The step becomes a hazard (heuristic outcome), and the earlier
 * steps are not cancelled until an operator retries or resolves it. Outside a saga, the handler is retried as after any exception.
 */
public class CannotCancelException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message is shown to the operator. */
    public CannotCancelException(String message) {
        super(message);
    }

    /** Creates an exception with a cause. */
    public CannotCancelException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
