package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Thrown when an earlier call with the same idempotency key has not finished within the wait. This call has not run,
 * and {@link #transaction()}, that of the earlier call, may still commit. Retry with the same key.
 */
@ResponseStatus(HttpStatus.CONFLICT)
public class IdempotencyKeyInUseException extends GlobalTransactionException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception for the transaction that has the key. */
    public IdempotencyKeyInUseException(TransactionId transaction, String operation) {
        super(
                transaction,
                "it uses the same idempotency key for '" + operation
                        + "', and its outcome is not known yet. Retry with the same key",
                null);
    }
}
