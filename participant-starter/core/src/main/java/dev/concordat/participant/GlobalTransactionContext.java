package dev.concordat.participant;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.Handover;
import dev.concordat.participant.internal.transaction.context.LocalWorkResolver;
import dev.concordat.participant.internal.transaction.context.LockTolerance;
import dev.concordat.participant.internal.transaction.context.MissedWork;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import dev.concordat.participant.internal.transaction.context.PropagatingExecutor;
import dev.concordat.participant.internal.transaction.context.TaskResult.Delivery;
import dev.concordat.participant.internal.transaction.context.WriteGuard;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.lang.CheckReturnValue;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Gives access to the current thread's global transaction and propagates it to other threads.
 *
 * <p>Executor beans, {@code @Async} and Reactor propagate the transaction
 * automatically. Use the {@code wrap} methods for everything else. The decision waits for wrapped work until the
 * transaction times out, and later work is rejected. Work that is wrapped outside a transaction runs outside one, which
 * is permitted on any thread.
 */
public final class GlobalTransactionContext {

    private static final WriteGuard<BranchRefusedException> GUARD =
            new WriteGuard<>(BranchRefusedException::new, StrayThreadException::new);

    private GlobalTransactionContext() {}

    /**
     * Returns the current thread's global transaction, if any. In a read-only call from a service that does not list
     * this host, the id is not disclosed and consists of zeros.
     */
    public static Optional<GlobalTransaction> current() {
        return BranchScope.current().map(ScopedTransaction::new);
    }

    /**
     * Acquires exclusive locks for the current global transaction, all or none, at the initiator or in a called service.
     * They are re-entrant, and released when the transaction has finished in every database. Waits up to {@code
     * concordat.locks.max-wait}, and then throws Spring's {@code CannotAcquireLockException}.
     *
     * @throws IllegalTransactionStateException if no global transaction is active
     */
    public static void lock(String... names) {
        GUARD.lock(scopeForLocks(), List.of(names), null);
    }

    /** Acquires locks like {@link #lock(String...)}, and waits up to {@code maxWait}. */
    public static void lock(Duration maxWait, String... names) {
        GUARD.lock(scopeForLocks(), List.of(names), maxWait);
    }

    /**
     * Lets the rest of this initiating method or incoming call query a {@code REPEATABLE READ} snapshot that is older than its
     * locks. Such a query can miss the writes of a lock's previous holder. Does nothing outside a global transaction.
     */
    public static void tolerateOlderSnapshot() {
        BranchScope.current().ifPresent(LockTolerance.OLDER_SNAPSHOT::grantIn);
    }

    /**
     * Lets the rest of this initiating method or incoming call release a lock of {@code pg_advisory_lock} or {@code GET_LOCK}
     * after a write. The lock's next holder may not see that write. Does nothing outside a global transaction.
     */
    public static void tolerateEarlyUnlock() {
        BranchScope.current().ifPresent(LockTolerance.EARLY_UNLOCK::grantIn);
    }

    private static BranchScope scopeForLocks() {
        GUARD.rejectStrayThread();
        return BranchScope.current()
                .orElseThrow(
                        () -> new IllegalTransactionStateException(
                                "No global transaction is active, so nothing would release the lock. Call this inside a global transaction, or use a timed lock from DistributedLocks"));
    }

    /**
     * Runs work whose local transactions may roll back without failing the global commit.
     *
     * @see ToleratesRollback
     */
    public static <T extends @Nullable Object> T toleratingRollback(Supplier<T> work) {
        try (BranchScope.Binding tolerance = LocalWorkResolver.tolerate()) {
            return work.get();
        }
    }

    /** Returns a task that runs in the current global transaction on any thread. Run it exactly once. */
    public static Runnable wrap(Runnable work) {
        return CapturedContext.capture(Delivery.DURING_RUN)
                .map(snapshot -> snapshot.wrap(work))
                .orElseGet(() -> Handover.capture().wrap(work));
    }

    /** Wraps a callable like {@link #wrap(Runnable)}. */
    public static <T extends @Nullable Object> Callable<T> wrap(Callable<T> work) {
        return CapturedContext.capture(Delivery.AFTER_END)
                .map(snapshot -> snapshot.wrap(work))
                .orElseGet(() -> Handover.capture().wrap(work));
    }

    /** Wraps a supplier like {@link #wrap(Runnable)}, for example for {@code CompletableFuture.supplyAsync}. */
    public static <T extends @Nullable Object> Supplier<T> wrapSupplier(Supplier<T> work) {
        CapturedContext captured = CapturedContext.capture(Delivery.AFTER_END).orElse(null);
        if (captured != null) {
            return () -> captured.<T, RuntimeException>call(work::get);
        }
        Handover handover = Handover.capture();
        return () -> {
            try (BranchScope.Binding binding = handover.begin()) {
                return work.get();
            }
        };
    }

    /** Returns an executor that runs each task in the global transaction of the thread that submits it. */
    public static Executor wrap(Executor executor) {
        return task -> PropagatingExecutor.execute(executor, task);
    }

    /** Wraps an executor service like {@link #wrap(Executor)}. */
    public static ExecutorService wrap(ExecutorService executor) {
        return new PropagatingExecutor(executor);
    }

    /**
     * Returns a task that runs outside any global transaction, on any thread. This gives up atomicity: its writes stay
     * if the transaction aborts.
     */
    @CheckReturnValue
    public static Runnable outside(Runnable work) {
        return () -> {
            Runnable resume = suspend();
            try {
                work.run();
            } finally {
                resume.run();
            }
        };
    }

    /** Wraps a callable like {@link #outside(Runnable)}. */
    @CheckReturnValue
    public static <T extends @Nullable Object> Callable<T> outside(Callable<T> work) {
        return () -> {
            Runnable resume = suspend();
            try {
                return work.call();
            } finally {
                resume.run();
            }
        };
    }

    /** Suspends the global transaction, and returns the action that resumes it. */
    private static Runnable suspend() {
        if (BranchScope.current().isPresent() && TransactionSynchronizationManager.isActualTransactionActive()) {
            throw MissedWork.refusal(new IllegalTransactionStateException(
                    "Cannot leave the global transaction while a local transaction is open on this"
                            + " thread, because further writes would still belong to both transactions. Run the work"
                            + " on another thread, or in a method with @GlobalTransactional(propagation ="
                            + " NOT_SUPPORTED), which suspends both. Either gives up atomicity for that work"));
        }
        PersistenceContexts contexts = PersistenceContexts.suspend();
        BranchScope.Binding binding = BranchScope.bindNone();
        return () -> {
            binding.close();
            contexts.resume();
        };
    }
}
