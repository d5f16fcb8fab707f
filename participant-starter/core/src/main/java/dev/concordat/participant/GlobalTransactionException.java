package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/** Base class of the starter's exceptions. Each subclass defines what is known about the outcome. */
public abstract class GlobalTransactionException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Stands in for the id in consistent reads and read-only calls, which have none. */
    static final TransactionId NO_ID = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);

    private final String transaction;

    /** Creates an exception whose message is prefixed with the transaction id. */
    protected GlobalTransactionException(TransactionId transaction, String message, @Nullable Throwable cause) {
        super(NO_ID.equals(transaction) ? message : "Global transaction " + transaction + ": " + message, cause);
        this.transaction = transaction.value();
    }

    /** Returns the id of the affected transaction. */
    public TransactionId transaction() {
        return new TransactionId(transaction);
    }
}
