package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.branch.BranchKey;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Defers after-completion callbacks until the outcome of their branch arrives, and then runs them on a separate thread
 * pool. They are kept in the memory of the instance that prepared the branch, and run at most once. They are lost if
 * that instance stops first, or if no outcome has arrived long after the transaction's deadline. Thread-safe.
 */
public final class DeferredCallbacks {

    private static final Logger LOG = LoggerFactory.getLogger(DeferredCallbacks.class);
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    private final CallbackThreads threads;
    private final RegisteredThreadLocals threadLocals;
    private final Duration retention;
    private final LongSupplier nanos;
    private final Map<BranchKey, Waiting> waiting = new HashMap<>();
    private long lastSweep;

    private record Waiting(Map<TransactionSynchronization, DeferredCallback> callbacks, long expiresAt) {}

    /** Creates an instance whose callbacks get no thread locals. */
    public DeferredCallbacks(CallbackThreads threads, Duration retention, LongSupplier nanos) {
        this(threads, RegisteredThreadLocals.NONE, retention, nanos);
    }

    /**
     * Creates an instance that runs the callbacks on {@code threads}, with the thread locals of their local commit.
     *
     * @param retention how long to wait for the outcome of a branch after its deadline, measured with {@code nanos}
     */
    public DeferredCallbacks(
            CallbackThreads threads, RegisteredThreadLocals threadLocals, Duration retention, LongSupplier nanos) {
        this.threads = threads;
        this.threadLocals = threadLocals;
        this.retention = retention;
        this.nanos = nanos;
        this.lastSweep = nanos.getAsLong();
    }

    /** Whether this thread's local transaction has callbacks that depend on the outcome and are not deferred yet. */
    public static boolean hasCandidates() {
        return !DeferredSynchronization.candidates().isEmpty();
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
        Map<TransactionSynchronization, DeferredCallback> callbacks = new LinkedHashMap<>();
        for (TransactionSynchronization callback : deferred) {
            pending.add(callback);
            callbacks.put(callback, new DeferredCallback(key.transaction(), callback, snapshot, pending));
        }
        put(key, callbacks);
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

    private synchronized void put(BranchKey key, Map<TransactionSynchronization, DeferredCallback> callbacks) {
        dropExpired();
        Duration timeLeft = BranchScope.current().map(BranchScope::timeLeft).orElse(Duration.ZERO);
        waiting.put(
                key,
                new Waiting(
                        callbacks, nanos.getAsLong() + timeLeft.plus(retention).toNanos()));
    }

    private void dropExpired() {
        long now = nanos.getAsLong();
        if (now - lastSweep < SWEEP_INTERVAL.toNanos()) {
            return;
        }
        lastSweep = now;
        int before = waiting.size();
        if (waiting.values().removeIf(branch -> now - branch.expiresAt() >= 0)) {
            LOG.warn(
                    "Dropped after-completion callbacks, because their outcome did not reach this instance"
                            + " within concordat.callbacks.kept after the deadline, branches={}",
                    before - waiting.size());
        }
    }

    /** Removes a deferred callback; returns false if it is no longer waiting. */
    private synchronized boolean release(BranchKey key, TransactionSynchronization callback) {
        Waiting found = waiting.get(key);
        if (found == null || found.callbacks().remove(callback) == null) {
            return false;
        }
        if (found.callbacks().isEmpty()) {
            waiting.remove(key);
        }
        return true;
    }

    /** Returns the number of branches whose callbacks are waiting. */
    public synchronized int pendingCount() {
        dropExpired();
        return waiting.size();
    }

    /** Returns whether any callbacks may be waiting. This check is cheap. */
    public boolean mayHavePending() {
        return pendingCount() > 0;
    }

    /** Returns whether callbacks are waiting for the outcome of this branch. */
    public synchronized boolean hasPending(BranchKey key) {
        dropExpired();
        return waiting.containsKey(key);
    }

    /** Submits the callbacks of a branch to the thread pool, once. Does not wait for them. */
    public void fire(BranchKey key, boolean committed) {
        Waiting found;
        synchronized (this) {
            found = waiting.remove(key);
        }
        if (found != null && !threads.trySubmit(() -> run(found.callbacks().values(), committed))) {
            LOG.warn("Dropped after-completion callbacks, because this instance has stopped, branch={}", key);
        }
    }

    private static void run(Collection<DeferredCallback> callbacks, boolean committed) {
        if (committed) {
            callbacks.forEach(DeferredCallback::afterCommit);
        }
        callbacks.forEach(callback -> callback.afterCompletion(committed));
    }
}
