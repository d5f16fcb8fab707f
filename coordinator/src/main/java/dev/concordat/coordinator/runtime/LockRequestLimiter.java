package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LockResult;
import dev.concordat.coordinator.transaction.Reply;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * Limits the lock requests that are open at this node to what its heap can hold without running low, so that commits
 * continue. Thread-safe.
 */
public final class LockRequestLimiter {

    /** An open request or poll holds this much, mostly in Tomcat's buffers. */
    private static final long BYTES_PER_REQUEST = 128 * 1024;

    private static final long BYTES_OF_IDLE_NODE = 64 * 1024 * 1024;

    /** Requests beyond the capacity that may still take a free lock, but may not wait. Also the smallest capacity. */
    private static final int RESERVE = 64;

    private final long capacity;
    private final IntSupplier polls;
    private final AtomicInteger open = new AtomicInteger();

    /**
     * Creates the limiter of a node.
     *
     * @param heapBytes the space for long-lived objects, of which a quarter has to stay free
     * @param polls returns the number of open polls, which use the same space
     */
    public LockRequestLimiter(long heapBytes, IntSupplier polls) {
        this.capacity = (heapBytes / 4 * 3 - BYTES_OF_IDLE_NODE) / BYTES_PER_REQUEST;
        this.polls = polls;
    }

    /**
     * Executes the request.
     *
     * @throws OverloadedException if it would have to wait and the node is at its capacity, or if the reserve is used too
     */
    Reply execute(LockOperation.Acquire request, Function<LockOperation.Acquire, Reply> acquisition) {
        long limit = Math.max(RESERVE, capacity - polls.getAsInt());
        int position = open.incrementAndGet();
        try {
            if (position <= limit) {
                return acquisition.apply(request);
            }
            if (position <= limit + RESERVE) {
                Reply reply = acquisition.apply(request.withoutWait());
                if (request.maxWait().isZero()
                        || !(reply instanceof Reply.OfLocks locks && locks.result() instanceof LockResult.Held)) {
                    return reply;
                }
            }
            throw new OverloadedException(
                    limit + " requests for locks are open at this node, the most that its heap (-Xmx) allows");
        } finally {
            open.decrementAndGet();
        }
    }
}
