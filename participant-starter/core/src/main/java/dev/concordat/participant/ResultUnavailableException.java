package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Thrown when an earlier call with the same idempotency key has committed, but its result cannot be returned: it threw
 * an exception that does not abort, or the result's class has changed. Retrying helps only once that class is fixed.
 */
@ResponseStatus(HttpStatus.CONFLICT)
public class ResultUnavailableException extends GlobalTransactionException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception for the transaction that committed. */
    public ResultUnavailableException(TransactionId transaction, String problem, @Nullable Throwable cause) {
        super(
                transaction,
                "it committed with the same idempotency key, so the work was not repeated, but " + problem,
                cause);
    }
}
