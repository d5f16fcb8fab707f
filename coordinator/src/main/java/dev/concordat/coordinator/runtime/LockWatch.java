package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LockTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Wakes the callers on this node whose lock requests have left the queue. Thread-safe. */
public final class LockWatch implements AppliedListener {

    private static final long MIN_CHECK_MILLIS = 100;
    private static final int CHECKS_PER_MILLISECOND = 2;

    private final Map<Long, CountDownLatch> latches = new ConcurrentHashMap<>();
    private final StateView states;
    private volatile boolean stopping;
    private Object lastWaiters = LockTable.UNUSED.waiters();

    public LockWatch(StateView states) {
        this.states = states;
    }

    /**
     * Waits until a request that this node has applied is no longer queued.
     *
     * @return false if it is still queued after {@code timeout}
     */
    boolean await(long requestId, Duration timeout) throws InterruptedException {
        CountDownLatch dequeued = new CountDownLatch(1);
        latches.put(requestId, dequeued);
        try {
            return !states.applied().locks().isWaiting(requestId)
                    || dequeued.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            latches.remove(requestId);
        }
    }

    /** Returns how often a waiting request checks its client. Thousands of waiters check less often, to save CPU time. */
    Duration checkInterval() {
        return Duration.ofMillis(Math.max(MIN_CHECK_MILLIS, latches.size() / CHECKS_PER_MILLISECOND));
    }

    /** Makes waiting callers give up, so that they do not delay a graceful shutdown. */
    public void stop() {
        stopping = true;
    }

    boolean isStopping() {
        return stopping;
    }

    /** Reads the state and not the effects, because an installed snapshot can end a wait too. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplied(List<Effect> effects, CoordinatorState after) {
        if (after.locks().waiters() != lastWaiters) {
            lastWaiters = after.locks().waiters();
            latches.forEach((requestId, dequeued) -> {
                if (!after.locks().isWaiting(requestId)) {
                    dequeued.countDown();
                }
            });
        }
    }
}
