package dev.concordat.participant.internal.context;

import java.util.function.BooleanSupplier;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Replaces a deferred callback in the local transaction where it was registered, and forwards the events that precede
 * completion to it.
 */
final class HeldSynchronization implements TransactionSynchronization {

    private final TransactionSynchronization held;
    private final BooleanSupplier release;

    /**
     * Wraps a deferred callback.
     *
     * @param release cancels the deferral; returns false if the outcome has already arrived
     */
    HeldSynchronization(TransactionSynchronization held, BooleanSupplier release) {
        this.held = held;
        this.release = release;
    }

    @Override
    public int getOrder() {
        return held.getOrder();
    }

    @Override
    public void suspend() {
        held.suspend();
    }

    @Override
    public void resume() {
        held.resume();
    }

    @Override
    public void flush() {
        held.flush();
    }

    @Override
    public void savepoint(Object savepoint) {
        held.savepoint(savepoint);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        held.savepointRollback(savepoint);
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        held.beforeCommit(readOnly);
    }

    @Override
    public void beforeCompletion() {
        held.beforeCompletion();
    }

    /** If the local transaction rolls back, the callback runs immediately, because there is no outcome to wait for. */
    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_ROLLED_BACK && release.getAsBoolean()) {
            held.afterCompletion(status);
        }
    }
}
