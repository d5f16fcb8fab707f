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

    private final Map<Long, CountDownLatch> watched = new ConcurrentHashMap<>();
    private final StateView states;
    private volatile boolean stopping;
    private LockTable checked = LockTable.UNUSED;

    public LockWatch(StateView states) {
        this.states = states;
    }

    /**
     * Waits until a request that this node has applied is no longer queued.
     *
     * @return false if it is still queued after {@code within}
     */
    boolean await(long request, Duration within) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        watched.put(request, ended);
        try {
            return !states.applied().locks().isWaiting(request) || ended.await(within.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            watched.remove(request);
        }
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
    public void applied(List<Effect> effects, CoordinatorState after) {
        if (after.locks() != checked) {
            checked = after.locks();
            watched.forEach((request, ended) -> {
                if (!after.locks().isWaiting(request)) {
                    ended.countDown();
                }
            });
        }
    }

    @Override
    public void leading(CoordinatorState state) {}

    @Override
    public void notLeading() {}
}
