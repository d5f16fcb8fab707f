package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/** Base class of the starter's exceptions. Each subclass defines what is known about the outcome. */
public abstract class GlobalTransactionException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String transaction;

    /** Creates an exception whose message is prefixed with the transaction id. */
    protected GlobalTransactionException(TransactionId transaction, String message, @Nullable Throwable cause) {
        super("Global transaction " + transaction + ": " + message, cause);
        this.transaction = transaction.value();
    }

    /** Returns the id of the affected transaction. */
    public TransactionId transaction() {
        return new TransactionId(transaction);
    }
}
