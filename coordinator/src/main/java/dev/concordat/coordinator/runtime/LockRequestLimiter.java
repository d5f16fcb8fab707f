package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LockResult;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Limits the lock requests that are open at this node to what its heap can hold without running low, and their share
 * of the log's queue, so that commits continue. Thread-safe.
 */
public final class LockRequestLimiter {

    /** An open request holds this much, mostly in Tomcat's buffers. */
    private static final long BYTES_PER_REQUEST = 128 * 1024;

    private static final long IDLE_HEAP_BYTES = 64 * 1024 * 1024;

    /** Requests beyond the capacity that may still take a free lock, but may not wait. Also the smallest capacity. */
    private static final int RESERVE = 64;

    /** How many requests may wait for the log at once. A commit waits behind no more than these. */
    private static final int WRITE_PERMITS = 128;

    private static final int NAMES_PER_PERMIT = 8;

    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(4);

    private final Semaphore writePermits = new Semaphore(WRITE_PERMITS, true);
    private final long capacity;
    private final IntSupplier openPolls;
    private final AtomicInteger openRequests = new AtomicInteger();

    /**
     * Creates the limiter of a node.
     *
     * @param heapBytes the space for long-lived objects, of which a quarter has to stay free
     * @param openPolls returns the space that open polls use, as a number of requests
     */
    public LockRequestLimiter(long heapBytes, IntSupplier openPolls) {
        this.capacity = (heapBytes / 4 * 3 - IDLE_HEAP_BYTES) / BYTES_PER_REQUEST;
        this.openPolls = openPolls;
    }

    /**
     * Executes the request.
     *
     * @throws OverloadedException if it would have to wait and the node is at its capacity, or if the reserve is used too
     */
    Reply execute(LockOperation.Acquire request, Function<LockOperation.Acquire, Reply> acquisition) {
        long limit = Math.max(RESERVE, capacity - openPolls.getAsInt());
        int position = openRequests.incrementAndGet();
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
            openRequests.decrementAndGet();
        }
    }

    /**
     * Writes a command of the request once earlier ones have left room, in order of arrival.
     *
     * @throws OverloadedException if that takes too long
     */
    Reply withWritePermit(LockOperation.Acquire request, Supplier<Reply> write) {
        int permits = Math.ceilDiv(request.names().size(), NAMES_PER_PERMIT);
        Duration timeout = MIN_TIMEOUT.plus(request.maxWait());
        try {
            if (!writePermits.tryAcquire(permits, timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new OverloadedException(
                        "earlier requests for locks have filled the log's queue for " + timeout.toSeconds() + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted before the request for locks was written", e);
        }
        try {
            return write.get();
        } finally {
            writePermits.release(permits);
        }
    }
}
