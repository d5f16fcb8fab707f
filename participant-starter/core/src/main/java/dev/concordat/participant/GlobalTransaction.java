package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import org.springframework.transaction.IllegalTransactionStateException;

/**
 * The current thread's global transaction. Do not pass it to other threads; use {@link GlobalTransactionContext} to
 * propagate the transaction.
 */
public interface GlobalTransaction {

    /** Returns the id that identifies the transaction in all services and coordinators. */
    TransactionId id();

    /** Returns the time until the transaction times out, never negative. */
    Duration timeLeft();

    /** Returns whether the transaction can only abort. */
    boolean isRollbackOnly();

    /**
     * Marks the transaction so that it can only abort. The initiator gets a {@link GlobalTransactionAbortedException}
     * when it tries to commit.
     *
     * @param reason a human-readable explanation, which is logged and stored by the coordinators; keep personal data out
     */
    void setRollbackOnly(String reason);

    /**
     * Leaves this saga open when the method that began or resumed it returns, instead of committing it. Its timeout keeps running.
     *
     * @return the id with which any instance can {@linkplain GlobalTransactional#resume() resume} the saga
     * @throws IllegalTransactionStateException if this is not a saga, if this is a service that the saga has called, or if the method
     *     has joined a saga that expires before the method's own timeout
     */
    default TransactionId suspend() {
        throw new IllegalTransactionStateException(
                "Only a saga can be suspended. Begin the transaction with saga = true");
    }
}
