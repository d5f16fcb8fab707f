package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/** Thrown when the result of a call with an idempotency key would not be read back unchanged. The transaction aborts. */
public class UnstorableResultException extends GlobalTransactionException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message continues with {@code problem}. */
    public UnstorableResultException(TransactionId transaction, String problem, @Nullable Throwable cause) {
        super(transaction, "aborted, because the result for its idempotency key " + problem, cause);
    }
}
