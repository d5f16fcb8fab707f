package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Thrown when an idempotency key belongs to a call with other arguments. This call has committed nothing, and {@link
 * #transaction()} is that of the other call.
 */
@SuppressWarnings("deprecation") // Spring 6 has no other name for 422.
@ResponseStatus(HttpStatus.UNPROCESSABLE_ENTITY)
public class IdempotencyKeyReusedException extends GlobalTransactionException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception for the transaction that has the key. */
    public IdempotencyKeyReusedException(TransactionId transaction, String operation) {
        super(
                transaction,
                "it used the same idempotency key for '" + operation
                        + "' with different arguments. Repeat a request unchanged, and give a new request a new key",
                null);
    }
}
