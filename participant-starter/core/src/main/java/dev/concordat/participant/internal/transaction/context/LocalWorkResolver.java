package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.detection.Callers;
import dev.concordat.participant.internal.detection.LocalTransactionSites;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Identifies the application code that ran the current thread's local transaction, at the time when that transaction
 * ends.
 */
public final class LocalWorkResolver {

    /** The name of the local transaction that stores the result of an idempotency key. */
    public static final String KEY_TRANSACTION = "the idempotency key";

    private static final ScopedLocal<Boolean> TOLERATED = new ScopedLocal<>();

    private LocalWorkResolver() {}

    /** Describes the local transaction that is about to end on this thread. */
    public static LocalWork current() {
        boolean active = TransactionSynchronizationManager.isActualTransactionActive();
        String name = TransactionSynchronizationManager.getCurrentTransactionName();
        return new LocalWork(
                active && name != null ? qualify(name) : LocalTransactionSites.find(active),
                isTolerated() || (active && TransactionSynchronizationManager.isCurrentTransactionReadOnly()),
                mayBeRetry());
    }

    /** Describes a local transaction that has failed to begin, whose name Spring has not bound to the thread. */
    static LocalWork ofFailedBegin(TransactionExecution transaction) {
        String name = transaction.getTransactionName();
        return of(name.isEmpty() ? LocalTransactionSites.find(true) : qualify(name));
    }

    /** Whether the global transaction may commit without the current thread's work. */
    static boolean isTolerated() {
        return TOLERATED.get() != null
                || LocalTransactions.innermost()
                        .filter(local -> local.treatment().optional())
                        .isPresent();
    }

    /** Whether the current thread's local transaction is the starter's own, which stores the result of an idempotency key. */
    public static boolean isBookkeeping() {
        return KEY_TRANSACTION.equals(TransactionSynchronizationManager.getCurrentTransactionName());
    }

    /** Describes work that the current thread does in a resource that has no local transaction of Spring's. */
    public static LocalWork of(String definition) {
        return new LocalWork(definition, TOLERATED.get() != null, mayBeRetry());
    }

    /**
     * The next item of a batch runs the same code as a retry, so only the retries of a retry library inside the
     * transaction count.
     */
    private static boolean mayBeRetry() {
        BranchScope scope = ThreadBinding.currentScope();
        return scope == null || !scope.branches().local().awaitsRetry() || Callers.isRetryLibrary();
    }

    /**
     * Adds the caller to the name of a library method, such as the {@code save} that all repositories share, which
     * would otherwise be ambiguous.
     */
    private static String qualify(String name) {
        return LocalTransactionSites.isFramework(name)
                ? name + " at " + LocalTransactionSites.find(true)
                : name + Overloads.parametersOf(name);
    }

    /**
     * Allows the global transaction to commit without work that rolls back on this thread, until the result is closed.
     */
    public static BranchScope.Binding tolerate() {
        return TOLERATED.bind(true);
    }
}
