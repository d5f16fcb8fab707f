package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.transaction.context.LocalTransactions.LocalTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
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
    private final Deque<Runnable> beforeCommit = new ArrayDeque<>();
    private final List<Entry> entries = new ArrayList<>();
    private final List<DeferredCallback> evictions = new ArrayList<>();
    private boolean closed;

    private static final class Entry {

        private final DeferredCallback callback;
        private final int order;
        private final long nanos = System.nanoTime();

        /** False unless its local transaction, if it has one, has committed. */
        private volatile boolean kept;

        Entry(DeferredCallback callback) {
            this.callback = callback;
            this.order = callback.delegate().getOrder();
        }
    }

    public ScopeCallbacks(BranchScope scope, RegisteredThreadLocals threadLocals) {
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
        Entry entry = addEntry(callback);
        if (isInLocalTransaction()) {
            TransactionSynchronizationManager.registerSynchronization(replacementOf(entry));
        } else {
            entry.kept = true;
        }
    }

    /** Passes the synchronizations of a committing local transaction that need the outcome to the {@link #current} scope. */
    public static void takeOverSynchronizations() {
        current()
                .ifPresent(callbacks -> DeferredSynchronization.replace(
                        DeferredSynchronization.candidates(), callback -> replacementOf(callbacks.addEntry(callback))));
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
        Entry entry = new Entry(new DeferredCallback(scope.transaction(), callback, threadLocals.capture()));
        synchronized (this) {
            requireOpen();
            entries.add(entry);
        }
        return entry;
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
        TransactionSynchronization callback = new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                eviction.run();
            }
        };
        DeferredCallback deferred = new DeferredCallback(scope.transaction(), callback, threadLocals.capture());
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
                        .setRollbackOnly(
                                "requested",
                                "a BEFORE_COMMIT listener failed: "
                                        + e.getClass().getName());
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
        try (BranchScope.Binding independent = ExemptWrites.begin()) {
            ordered.stream().filter(entry -> entry.kept).forEach(entry -> entry.callback.afterCommit());
            all.forEach(ScopeCallbacks::evict);
            ordered.forEach(entry -> entry.callback.afterCompletion(entry.kept));
        }
    }
}
