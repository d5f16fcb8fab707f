package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Thrown at the initiator when its transaction was aborted to break a deadlock. Nothing was committed, so the work can be
 * retried in a new transaction. It is a {@code TransientDataAccessException}, like a deadlock within one database. The
 * message names the transactions, services and tables of the cycle.
 */
@ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
public class GlobalDeadlockException extends PessimisticLockingFailureException {

    private static final long serialVersionUID = 1L;

    private final String transaction;

    /** Creates the exception for an abort with the reason {@code deadlock}. */
    public GlobalDeadlockException(GlobalTransactionAbortedException aborted) {
        super(String.valueOf(aborted.getMessage()), aborted);
        this.transaction = aborted.transaction().value();
    }

    /** Returns the id of the victim. */
    public TransactionId transaction() {
        return new TransactionId(transaction);
    }
}
