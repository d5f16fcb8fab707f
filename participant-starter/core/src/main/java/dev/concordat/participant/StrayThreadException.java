package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;

/**
 * Thrown when a thread that was started inside a global transaction, but lacks its context, tries to write or to call a
 * participant. Nothing was written, and the transaction is marked rollback-only.
 */
public class StrayThreadException extends BranchRefusedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception that names the thread and the application's code that it was running. */
    public StrayThreadException(TransactionId transaction, String thread, String callSite) {
        super(
                transaction,
                "thread '" + thread
                        + "' was started in the transaction but has no transaction context, so its writes at "
                        + callSite
                        + " could not be rolled back. Use GlobalTransactionContext.wrap(...) or an executor bean."
                        + " Wrapping the task in GlobalTransactionContext.outside(...) gives up atomicity: its writes stay when the"
                        + " transaction aborts",
                null);
    }
}
