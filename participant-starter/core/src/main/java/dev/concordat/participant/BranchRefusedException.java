package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a statement or call cannot join the global transaction, for example because it came too late, ran outside
 * a local transaction, or found no free prepared-transaction slot. The rejected work wrote nothing.
 */
public class BranchRefusedException extends GlobalTransactionException {

    private static final long serialVersionUID = 1L;

    private final boolean overload;

    /** Creates an exception whose message states the cause and the fix. */
    public BranchRefusedException(TransactionId transaction, String message) {
        this(transaction, message, null);
    }

    /** Creates an exception for a refusal that another failure has caused. */
    public BranchRefusedException(TransactionId transaction, String message, @Nullable Throwable cause) {
        this(transaction, message, cause, false);
    }

    private BranchRefusedException(
            TransactionId transaction, String message, @Nullable Throwable cause, boolean overload) {
        super(transaction, message, cause);
        this.overload = overload;
    }

    /** Creates an exception for a database that temporarily cannot prepare more branches. */
    public static BranchRefusedException overloaded(
            TransactionId transaction, String message, @Nullable Throwable cause) {
        return new BranchRefusedException(transaction, message, cause, true);
    }

    /**
     * Returns whether the cause is a temporary lack of capacity, so that a retry in a new global transaction may
     * succeed.
     */
    public boolean isOverload() {
        return overload;
    }
}
