package dev.concordat.participant.internal.transaction.context;

import dev.concordat.protocol.TransactionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;

/** A synchronization that waits for an outcome, with the thread locals that it runs with. Its failures are only logged. */
record DeferredCallback(
        TransactionId transaction,
        TransactionSynchronization delegate,
        RegisteredThreadLocals.Snapshot threadLocals,
        PendingCallbacks pending) {

    private static final Logger LOG = LoggerFactory.getLogger(DeferredCallback.class);

    void afterCommit() {
        runSafely(delegate::afterCommit);
    }

    void afterCompletion(boolean committed) {
        afterCompletion(
                committed
                        ? TransactionSynchronization.STATUS_COMMITTED
                        : TransactionSynchronization.STATUS_ROLLED_BACK);
    }

    void afterCompletion(int status) {
        runSafely(() -> delegate.afterCompletion(status));
        pending.remove(delegate);
    }

    /** Returns a copy that runs with the values of its thread, and whose changes to them stay. */
    DeferredCallback withoutThreadLocals() {
        return new DeferredCallback(transaction, delegate, RegisteredThreadLocals.NONE.capture(), pending);
    }

    private void runSafely(Runnable callback) {
        try (BranchScope.Binding running = pending.bind()) {
            threadLocals.run(callback);
        } catch (RuntimeException | Error e) {
            LOG.warn("An after-completion callback failed, transaction={}", transaction, e);
        }
    }
}
