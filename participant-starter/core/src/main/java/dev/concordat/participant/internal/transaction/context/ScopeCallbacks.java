package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.LocalTransactions.LocalTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Collects the callbacks of one initiator or call that follow the global outcome, whichever local transactions they come
 * from. A scope has this extension if {@link TransactionRules#listenersFollowOutcome}. Thread-safe.
 */
public final class ScopeCallbacks implements ScopeExtension {

    /** The order of Spring's synchronizations in one transaction. */
    private static final Comparator<Entry> ORDER =
            Comparator.<Entry>comparingInt(entry -> entry.order).thenComparingLong(entry -> entry.nanos);

    private final BranchScope scope;
    private final RegisteredThreadLocals threadLocals;
    private final Runnable admission;
    private final Deque<Runnable> beforeCommit = new ArrayDeque<>();
    private final List<Entry> entries = new ArrayList<>();
    private final List<DeferredCallback> evictions = new ArrayList<>();
    private boolean closed;
    private volatile @Nullable LocalTransaction initiatingTransaction;

    private static final class Entry {

        private final DeferredCallback callback;
        private final int order;
        private final long nanos = System.nanoTime();

        /** False unless its local transaction, if it has one, has committed. */
        private volatile boolean kept;

        /** Whether it has yet to run on the initiator's thread. */
        private volatile boolean onThread;

        /** Whether its {@code afterCompletion} has received an unknown status. */
        private volatile boolean completed;

        Entry(DeferredCallback callback) {
            this.callback = callback;
            this.order = callback.delegate().getOrder();
        }

        DeferredCallback callback() {
            return onThread ? callback.withoutThreadLocals() : callback;
        }
    }

    /** Creates the callbacks of a scope. {@code admission} throws if this instance has no room for another one. */
    public ScopeCallbacks(BranchScope scope, RegisteredThreadLocals threadLocals, Runnable admission) {
        this.admission = admission;
        this.scope = scope;
        this.threadLocals = threadLocals;
    }

    /** Returns the callbacks of the current scope; empty in an independent local transaction, which has its own outcome. */
    public static Optional<ScopeCallbacks> current() {
        return BranchScope.current()
                .flatMap(current -> current.extension(ScopeCallbacks.class))
                .filter(callbacks -> !isInLocalTransaction()
                        || LocalTransactions.innermost()
                                .filter(LocalTransaction::isIndependent)
                                .isEmpty());
    }

    /** Whether the current thread has a local transaction that accepts synchronizations. */
    public static boolean isInLocalTransaction() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive();
    }

    /** Adds a callback. It counts as rolled back if the thread's local transaction, or the scope itself, does not commit. */
    public void add(TransactionSynchronization callback) {
        admit();
        Entry entry = addEntry(callback);
        if (isInLocalTransaction()) {
            TransactionSynchronizationManager.registerSynchronization(replacementOf(entry));
        } else {
            entry.kept = true;
        }
    }

    private void admit() {
        if (isOpen()) {
            admission.run();
        }
    }

    private synchronized boolean isOpen() {
        return !closed;
    }

    /** Passes the synchronizations of a committing local transaction that need the outcome to the {@link #current} scope. */
    public static void takeOverSynchronizations() {
        current()
                .ifPresent(callbacks -> callbacks.takeOverAll(LocalTransactions.innermost()
                        .filter(local -> local.equals(callbacks.initiatingTransaction))
                        .isPresent()));
    }

    /** Takes over the thread's synchronizations. {@code initiating} is whether they are those of the initiating method. */
    public void takeOverAll(boolean initiating) {
        Set<TransactionSynchronization> onThread = initiating ? Set.copyOf(findOnThread()) : Set.of();
        DeferredSynchronization.replace(
                DeferredSynchronization.matching(
                        callback -> onThread.contains(callback) || SynchronizationClassifier.needsOutcome(callback)),
                callback -> {
                    Entry entry = addEntry(callback);
                    entry.onThread = onThread.contains(callback);
                    return replacementOf(entry);
                });
    }

    private List<TransactionSynchronization> findOnThread() {
        List<TransactionSynchronization> found =
                DeferredSynchronization.matching(SynchronizationClassifier::completesOnThread);
        // The commit waits for open tasks, which may in turn wait for a lock that a callback releases.
        return found.isEmpty() || scope.tasks().awaitJoined() ? found : List.of();
    }

    /** Records the local transaction of the method that began the global one. No application code follows it on its thread. */
    public void setInitiatingTransaction(LocalTransaction local) {
        initiatingTransaction = local;
    }

    /** Takes over a synchronization of a transaction that Spring does not manage, and returns the one to register instead. */
    public synchronized TransactionSynchronization takeOver(TransactionSynchronization callback) {
        return !closed && SynchronizationClassifier.needsOutcome(callback)
                ? replacementOf(addEntry(callback))
                : callback;
    }

    private static DeferredSynchronization replacementOf(Entry entry) {
        return new DeferredSynchronization(entry.callback.delegate(), status -> {
            entry.kept = status == TransactionSynchronization.STATUS_COMMITTED;
            return false;
        });
    }

    private Entry addEntry(TransactionSynchronization callback) {
        Entry entry = new Entry(defer(callback));
        synchronized (this) {
            requireOpen();
            entries.add(entry);
            scope.pendingCallbacks().add(callback);
        }
        return entry;
    }

    private DeferredCallback defer(TransactionSynchronization callback) {
        return new DeferredCallback(scope.transaction(), callback, threadLocals.capture(), scope.pendingCallbacks());
    }

    /** Adds work that runs inside the transaction, once the scope's own work has succeeded. */
    public synchronized void addBeforeCommit(Runnable work) {
        requireOpen();
        beforeCommit.add(work);
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException(
                    "the transaction has already ended in this service, so no more listeners can wait for its outcome");
        }
        // Otherwise an idempotency key could decide the transaction after its scope has ended.
        if (scope.branches().ownBranch().isEmpty()) {
            scope.markRead();
        }
    }

    /** Adds work that runs after any outcome, even one that stays unknown. Returns false if the scope has ended. */
    public boolean addEviction(Runnable eviction) {
        admit();
        TransactionSynchronization callback = new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                eviction.run();
            }
        };
        DeferredCallback deferred = defer(callback);
        synchronized (this) {
            if (!closed) {
                requireOpen();
                evictions.add(deferred);
            }
            return !closed;
        }
    }

    /** Runs the work of {@link #addBeforeCommit}, unless the transaction can only abort. A failure makes it abort. */
    public void runBeforeCommit() {
        for (Runnable work = nextBeforeCommit(); work != null; work = nextBeforeCommit()) {
            if (scope.branches().rollbackCause().isPresent()) {
                return;
            }
            try (BranchScope.Binding binding = scope.bind()) {
                work.run();
            } catch (RuntimeException | Error e) {
                scope.branches()
                        .setRollbackOnly(AbortCode.REQUESTED, scope.failures().describe("a BEFORE_COMMIT listener", e));
                throw e;
            }
        }
    }

    private synchronized @Nullable Runnable nextBeforeCommit() {
        return beforeCommit.poll();
    }

    /** Accepts no more callbacks, and returns whether any wait for the outcome. */
    public synchronized boolean close() {
        closed = true;
        return !entries.isEmpty() || !evictions.isEmpty();
    }

    /**
     * Runs the callbacks of a closed scope that cannot leave the initiator's thread, if {@link #run} has to wait. Without a
     * decision, their {@code afterCommit} waits with the rest.
     */
    public void runOnThread() {
        List<Entry> due =
                entries.stream().filter(entry -> entry.onThread).sorted(ORDER).toList();
        Optional<Boolean> decision = scope.completion().decision();
        if (decision.isPresent()) {
            entries.removeIf(entry -> entry.onThread);
            if (!decision.get()) {
                due.forEach(entry -> entry.kept = false);
            }
            runInOrder(due, List.of());
            return;
        }
        try (BranchScope.Binding independent = ExemptWrites.begin()) {
            for (Entry entry : due) {
                entry.callback().afterCompletion(TransactionSynchronization.STATUS_UNKNOWN);
                entry.onThread = false;
                entry.completed = true;
            }
        }
    }

    /** Runs the evictions of a closed scope. They may run repeatedly. */
    public void evict() {
        evictions.forEach(eviction -> eviction.afterCompletion(false));
    }

    public synchronized boolean hasEvictions() {
        return !evictions.isEmpty();
    }

    /**
     * Runs the callbacks of closed scopes of one transaction as those of one local transaction. The evictions follow {@code
     * afterCommit}, in which transaction-aware caches store, and precede the event listeners.
     */
    public static void run(Collection<ScopeCallbacks> committed, Collection<ScopeCallbacks> rolledBack) {
        List<ScopeCallbacks> all = new ArrayList<>(committed);
        all.addAll(rolledBack);
        rolledBack.forEach(callbacks -> callbacks.entries.forEach(entry -> entry.kept = false));
        List<Entry> ordered = all.stream()
                .flatMap(callbacks -> callbacks.entries.stream())
                .sorted(ORDER)
                .toList();
        runInOrder(ordered, all);
    }

    private static void runInOrder(List<Entry> ordered, List<ScopeCallbacks> evicting) {
        try (BranchScope.Binding independent = ExemptWrites.begin()) {
            ordered.stream()
                    .filter(entry -> entry.kept)
                    .forEach(entry -> entry.callback().afterCommit());
            evicting.forEach(ScopeCallbacks::evict);
            ordered.stream()
                    .filter(entry -> !entry.completed)
                    .forEach(entry -> entry.callback().afterCompletion(entry.kept));
        }
    }
}
