package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Thrown when the commit request got no usable response in time. The transaction will commit everywhere or abort
 * everywhere without intervention, but this service does not know which.
 *
 * <p>A call with an {@linkplain GlobalTransactional#idempotencyKey() idempotency key} can be retried with the same key.
 * Without one, query {@code GET /v1/transactions/{id}} on any coordinator with {@link #transaction()}, and retry only
 * if the transaction aborted.
 */
@ResponseStatus(HttpStatus.GATEWAY_TIMEOUT)
public class UnknownOutcomeException extends GlobalTransactionException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with details of the last attempt. */
    public UnknownOutcomeException(TransactionId transaction, String detail, @Nullable Throwable cause) {
        super(
                transaction,
                "the outcome is not known (" + detail
                        + "). It may have committed, so query a coordinator with GET /v1/transactions/" + transaction
                        + " before you retry the work. A call with an idempotency key can be retried without that check.",
                cause);
    }
}
