package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.support.ExpiringCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Defers after-completion callbacks until the outcome of their branch arrives, and then runs them on a separate thread
 * pool. They are kept in the memory of the instance that prepared the branch, and run at most once. They are lost if
 * that instance stops first, if a capacity limit is reached, or if the outcome arrives too late. Thread-safe.
 */
public final class DeferredCallbacks {

    private static final Logger LOG = LoggerFactory.getLogger(DeferredCallbacks.class);
    private static final int MAX_BRANCHES = 10_000;

    private final CallbackThreads threads;
    private final RegisteredThreadLocals threadLocals;
    private final ExpiringCache<BranchKey, List<DeferredCallback>> waiting;

    /** Creates an instance whose callbacks get no thread locals. */
    public DeferredCallbacks(CallbackThreads threads, Duration retention, LongSupplier nanos) {
        this(threads, RegisteredThreadLocals.NONE, retention, nanos);
    }

    /**
     * Creates an instance that runs the callbacks on {@code threads}, with the thread locals of their local commit.
     *
     * @param retention how long to wait for the outcome of a branch, measured with {@code nanos}
     */
    public DeferredCallbacks(
            CallbackThreads threads, RegisteredThreadLocals threadLocals, Duration retention, LongSupplier nanos) {
        this.threads = threads;
        this.threadLocals = threadLocals;
        this.waiting = new ExpiringCache<>(MAX_BRANCHES, retention, nanos);
    }

    /**
     * Defers the callbacks that depend on the outcome of this thread's prepared local transaction. The other callbacks
     * only clean up, and run as usual because the local transaction has ended.
     */
    public void defer(BranchKey key) {
        ScopeCallbacks.takeOverSynchronizations();
        List<TransactionSynchronization> deferred = DeferredSynchronization.candidates();
        if (deferred.isEmpty()) {
            return;
        }
        RegisteredThreadLocals.Snapshot snapshot = threadLocals.capture();
        PendingCallbacks pending =
                BranchScope.current().map(BranchScope::pendingCallbacks).orElseGet(PendingCallbacks::new);
        deferred.forEach(pending::add);
        put(
                key,
                deferred.stream()
                        .map(callback -> new DeferredCallback(key.transaction(), callback, snapshot, pending))
                        .toList());
        // After a local rollback, there is no outcome to wait for.
        DeferredSynchronization.replace(
                deferred,
                callback -> new DeferredSynchronization(callback, status -> {
                    boolean runsNow = status == TransactionSynchronization.STATUS_ROLLED_BACK && release(key, callback);
                    if (runsNow) {
                        pending.remove(callback);
                    }
                    return runsNow;
                }));
    }

    private void put(BranchKey key, List<DeferredCallback> callbacks) {
        waiting.put(key, List.copyOf(callbacks));
        long evicted = waiting.drainEvictionCount();
        if (evicted > 0) {
            LOG.warn(
                    "Dropped after-completion callbacks, because their outcome did not reach this instance"
                            + " within concordat.callbacks.kept or too many branches are waiting, branches={}",
                    evicted);
        }
    }

    /** Removes a deferred callback; returns false if it is no longer waiting. */
    private synchronized boolean release(BranchKey key, TransactionSynchronization callback) {
        Optional<List<DeferredCallback>> found = waiting.remove(key);
        if (found.isEmpty()) {
            return false;
        }
        List<DeferredCallback> remaining = new ArrayList<>(found.get());
        boolean removed = remaining.removeIf(deferred -> deferred.delegate().equals(callback));
        if (!remaining.isEmpty()) {
            waiting.put(key, remaining);
        }
        return removed;
    }

    /** Returns whether any callbacks may be waiting. This check is cheap. */
    public boolean mayHavePending() {
        return waiting.size() > 0;
    }

    /** Returns whether callbacks are waiting for the outcome of this branch. */
    public boolean hasPending(BranchKey key) {
        return waiting.get(key).isPresent();
    }

    /**
     * Submits the callbacks of a branch to the thread pool, once. Waits neither for the callbacks nor for space in the
     * queue.
     */
    public void fire(BranchKey key, boolean committed) {
        Optional<List<DeferredCallback>> callbacks;
        synchronized (this) {
            callbacks = waiting.remove(key);
        }
        if (callbacks.isPresent() && !threads.trySubmit(() -> run(callbacks.get(), committed))) {
            LOG.warn(
                    "Dropped after-completion callbacks, because too many are waiting for a thread. Raise"
                            + " concordat.callbacks.threads or make the callbacks faster, branch={}, callbacks={}",
                    key,
                    callbacks.get().size());
        }
    }

    private static void run(List<DeferredCallback> callbacks, boolean committed) {
        if (committed) {
            callbacks.forEach(DeferredCallback::afterCommit);
        }
        callbacks.forEach(callback -> callback.afterCompletion(committed));
    }
}
