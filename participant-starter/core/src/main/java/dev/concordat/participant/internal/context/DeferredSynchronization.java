package dev.concordat.participant.internal.context;

import java.util.function.BooleanSupplier;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Replaces a deferred callback in the local transaction where it was registered, and forwards the events that precede
 * completion to it.
 */
final class DeferredSynchronization implements TransactionSynchronization {

    private final TransactionSynchronization delegate;
    private final BooleanSupplier release;

    /**
     * Wraps a deferred callback.
     *
     * @param release cancels the deferral; returns false if the outcome has already arrived
     */
    DeferredSynchronization(TransactionSynchronization delegate, BooleanSupplier release) {
        this.delegate = delegate;
        this.release = release;
    }

    @Override
    public int getOrder() {
        return delegate.getOrder();
    }

    @Override
    public void suspend() {
        delegate.suspend();
    }

    @Override
    public void resume() {
        delegate.resume();
    }

    @Override
    public void flush() {
        delegate.flush();
    }

    @Override
    public void savepoint(Object savepoint) {
        delegate.savepoint(savepoint);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        delegate.savepointRollback(savepoint);
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        delegate.beforeCommit(readOnly);
    }

    @Override
    public void beforeCompletion() {
        delegate.beforeCompletion();
    }

    /** If the local transaction rolls back, the callback runs immediately, because there is no outcome to wait for. */
    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_ROLLED_BACK && release.getAsBoolean()) {
            delegate.afterCompletion(status);
        }
    }
}
