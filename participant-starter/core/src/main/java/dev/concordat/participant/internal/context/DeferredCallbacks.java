package dev.concordat.participant.internal.context;

import dev.concordat.participant.branch.BranchKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Defers after-completion callbacks until the outcome of their branch arrives, and then runs them on a separate thread
 * pool. They are kept in the memory of the instance that prepared the branch, and run at most once. They are lost if
 * that instance stops first, if a capacity limit is reached, or if the outcome arrives too late. Thread-safe.
 */
public final class DeferredCallbacks {

    private static final Logger LOG = LoggerFactory.getLogger(DeferredCallbacks.class);
    private static final int MAX_BRANCHES = 10_000;

    private final CallbackThreads threads;
    private final ExpiringCache<BranchKey, List<TransactionSynchronization>> waiting;

    /** Creates an instance with four threads that waits up to an hour for an outcome. */
    public DeferredCallbacks() {
        this(new CallbackThreads(4, 1_000, Duration.ofSeconds(5)), Duration.ofHours(1), System::nanoTime);
    }

    /**
     * Creates an instance that runs the callbacks on {@code threads}.
     *
     * @param kept how long to wait for the outcome of a branch, measured with {@code nanos}
     */
    public DeferredCallbacks(CallbackThreads threads, Duration kept, LongSupplier nanos) {
        this.threads = threads;
        this.waiting = new ExpiringCache<>(MAX_BRANCHES, kept, nanos);
    }

    /**
     * Defers the callbacks that depend on the outcome of this thread's prepared local transaction. The other callbacks
     * only clean up, and run as usual because the local transaction has ended.
     */
    public void defer(BranchKey key) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        List<TransactionSynchronization> all = TransactionSynchronizationManager.getSynchronizations();
        List<TransactionSynchronization> waits = all.stream()
                .filter(callback -> !(callback instanceof HeldSynchronization) && OutcomeRule.waits(callback))
                .toList();
        if (waits.isEmpty()) {
            return;
        }
        put(key, waits);
        TransactionSynchronizationManager.clearSynchronization();
        TransactionSynchronizationManager.initSynchronization();
        for (TransactionSynchronization callback : all) {
            TransactionSynchronizationManager.registerSynchronization(
                    waits.contains(callback)
                            ? new HeldSynchronization(callback, () -> release(key, callback))
                            : callback);
        }
    }

    private void put(BranchKey key, List<TransactionSynchronization> callbacks) {
        waiting.put(key, List.copyOf(callbacks));
        long forgotten = waiting.forgotten();
        if (forgotten > 0) {
            LOG.warn(
                    "Dropped after-completion callbacks, because their outcome did not reach this instance"
                            + " within concordat.callbacks.kept or too many branches are waiting, branches={}",
                    forgotten);
        }
    }

    /** Removes a deferred callback; returns false if it is no longer waiting. */
    private synchronized boolean release(BranchKey key, TransactionSynchronization callback) {
        Optional<List<TransactionSynchronization>> found = waiting.remove(key);
        if (found.isEmpty()) {
            return false;
        }
        List<TransactionSynchronization> rest = new ArrayList<>(found.get());
        boolean waited = rest.remove(callback);
        if (!rest.isEmpty()) {
            waiting.put(key, rest);
        }
        return waited;
    }

    /** Returns whether any callbacks may be waiting. This check is cheap. */
    public boolean mayWait() {
        return waiting.size() > 0;
    }

    /** Returns whether callbacks are waiting for the outcome of this branch. */
    public boolean waitFor(BranchKey key) {
        return waiting.get(key).isPresent();
    }

    /**
     * Submits the callbacks of a branch to the thread pool, once. Waits neither for the callbacks nor for space in the
     * queue.
     */
    public void fire(BranchKey key, boolean committed) {
        Optional<List<TransactionSynchronization>> callbacks;
        synchronized (this) {
            callbacks = waiting.remove(key);
        }
        if (callbacks.isPresent() && !threads.run(() -> run(key, callbacks.get(), committed))) {
            LOG.warn(
                    "Dropped after-completion callbacks, because too many are waiting for a thread. Raise"
                            + " concordat.callbacks.threads or make the callbacks faster, branch={}, callbacks={}",
                    key,
                    callbacks.get().size());
        }
    }

    private static void run(BranchKey key, List<TransactionSynchronization> callbacks, boolean committed) {
        if (committed) {
            callbacks.forEach(callback -> guarded(key, callback::afterCommit));
        }
        int status =
                committed ? TransactionSynchronization.STATUS_COMMITTED : TransactionSynchronization.STATUS_ROLLED_BACK;
        callbacks.forEach(callback -> guarded(key, () -> callback.afterCompletion(status)));
    }

    /** Catches any failure of a callback, so that the others still run. */
    private static void guarded(BranchKey key, Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException | Error e) {
            LOG.warn(
                    "An after-completion callback failed, transaction={}, branch={}",
                    key.transaction(),
                    key.branch(),
                    e);
        }
    }
}
