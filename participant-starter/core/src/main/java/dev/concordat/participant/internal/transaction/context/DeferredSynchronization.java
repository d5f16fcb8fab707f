package dev.concordat.participant.internal.transaction.context;

import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Replaces a deferred callback in the local transaction where it was registered, and forwards the events that precede
 * completion to it.
 */
final class DeferredSynchronization implements TransactionSynchronization {

    private final TransactionSynchronization delegate;
    private final IntPredicate onCompletion;

    /**
     * Wraps a deferred callback.
     *
     * @param onCompletion receives the status of the local transaction, and returns whether the callback runs immediately
     */
    DeferredSynchronization(TransactionSynchronization delegate, IntPredicate onCompletion) {
        this.delegate = delegate;
        this.onCompletion = onCompletion;
    }

    /** Returns the callbacks of this thread's local transaction that depend on the outcome and are not deferred yet. */
    static List<TransactionSynchronization> candidates() {
        return matching(SynchronizationClassifier::needsOutcome);
    }

    static List<TransactionSynchronization> matching(Predicate<TransactionSynchronization> condition) {
        return TransactionSynchronizationManager.isSynchronizationActive()
                ? TransactionSynchronizationManager.getSynchronizations().stream()
                        .filter(condition)
                        .toList()
                : List.of();
    }

    /** Replaces callbacks of this thread's local transaction, and keeps the order of all. */
    static void replace(
            List<TransactionSynchronization> callbacks, UnaryOperator<TransactionSynchronization> replacement) {
        if (callbacks.isEmpty()) {
            return;
        }
        Set<TransactionSynchronization> replaced = Set.copyOf(callbacks);
        List<TransactionSynchronization> all = TransactionSynchronizationManager.getSynchronizations().stream()
                .map(callback -> replaced.contains(callback) ? replacement.apply(callback) : callback)
                .toList();
        TransactionSynchronizationManager.clearSynchronization();
        TransactionSynchronizationManager.initSynchronization();
        all.forEach(TransactionSynchronizationManager::registerSynchronization);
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

    @Override
    public void afterCompletion(int status) {
        if (onCompletion.test(status)) {
            delegate.afterCompletion(status);
        }
    }
}
