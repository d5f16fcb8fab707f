package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.transaction.context.LocalTransactions.LocalTransaction;
import java.util.List;
import java.util.Optional;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Rejects the listeners that have no outcome to wait for. Without {@link TransactionRules#listenersFollowOutcome}, as in a saga,
 * a listener waits for the branch of its local transaction, and one that writes nothing has no branch.
 */
public final class EarlyCallbacks implements TransactionSynchronization {

    /** A transaction-aware cache stores a value that was only read, which no abort outdates. */
    private static final String SPRING_CACHES = "org.springframework.cache.";

    private static final String STARTER = "dev.concordat.participant.internal.";

    /** Marks the synchronizations of the starter that run the application's listeners. */
    public interface Listener extends TransactionSynchronization {}

    private EarlyCallbacks() {}

    /** Checks this thread's local transaction directly after its commit, when a branch has taken the callbacks that it can. */
    public static void rejectAfterCommit() {
        if (affectedScope().isPresent()
                && LocalTransactions.innermost()
                        .filter(LocalTransaction::isIndependent)
                        .isEmpty()
                && !find().isEmpty()) {
            TransactionSynchronizationManager.registerSynchronization(new EarlyCallbacks());
        }
    }

    /** Rejects an event that Spring would drop because the thread has no local transaction. */
    public static void rejectWithoutLocalTransaction(String listener) {
        if (affectedScope().isPresent()) {
            throw rejection("The event for " + listener + " is rejected, because it has no local transaction");
        }
    }

    private static Optional<BranchScope> affectedScope() {
        return BranchScope.current().filter(scope -> !scope.rules().listenersFollowOutcome() && !scope.isReadOnly());
    }

    private static List<TransactionSynchronization> find() {
        return DeferredSynchronization.candidates().stream()
                .filter(callback -> callback instanceof Listener
                        || !(callback.getClass().getName().startsWith(SPRING_CACHES)
                                || callback.getClass().getName().startsWith(STARTER)))
                .toList();
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** Spring skips the remaining {@code afterCommit} methods once one has thrown. */
    @Override
    public void afterCommit() {
        List<TransactionSynchronization> early = find();
        if (!early.isEmpty()) {
            DeferredSynchronization.replace(early, RolledBack::new);
            throw rejection(
                    "An after-commit listener or synchronization is rejected, because its local transaction wrote nothing");
        }
    }

    private static IllegalTransactionStateException rejection(String cause) {
        return MissedWork.refusal(new IllegalTransactionStateException(cause
                + ", and so cannot wait for the outcome of a saga. Publish the event in a local transaction that writes, or in"
                + " a confirm handler. To run the listener immediately, use @EventListener, or publish in "
                + OptOut.METHOD));
    }

    private record RolledBack(TransactionSynchronization callback) implements TransactionSynchronization {

        @Override
        public void afterCompletion(int status) {
            callback.afterCompletion(STATUS_ROLLED_BACK);
        }
    }
}
