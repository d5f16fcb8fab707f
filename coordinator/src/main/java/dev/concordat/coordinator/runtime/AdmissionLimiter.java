package dev.concordat.coordinator.runtime;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Admission control: limits how many requests this node processes concurrently, so that each finishes quickly. An
 * accepted request waits for those ahead of it, so the limit bounds queueing time on fast and slow machines alike.
 * Together with the maximum body size, it also bounds memory.
 *
 * <p>Excess requests wait briefly in an admission queue, which absorbs short bursts. After a rejection the node counts
 * as overloaded, and the queue holds no more work than is being processed. Thread-safe.
 */
public final class AdmissionLimiter {

    /**
     * The number of permits. It keeps two processors busy; twice as many would more than double each request's wait.
     */
    static final int MAX_PERMITS = Math.max(64, 32 * Runtime.getRuntime().availableProcessors());

    /** Maximum permits for one request. With more, it would have to wait until nearly all other requests are done. */
    public static final int MAX_PERMITS_PER_REQUEST = MAX_PERMITS / 2;

    /** Maximum number of requests that release their permits while waiting for participants, and use only memory. */
    static final int MAX_WAITING = 768;

    /**
     * Length of the admission queue, where each request uses a thread, buffers and heap. Further requests are rejected
     * immediately.
     */
    static final int MAX_QUEUED = MAX_PERMITS;

    /**
     * Maximum wait in the admission queue. It is short compared with the second after which a rejected client retries.
     */
    private static final Duration QUEUE_TIMEOUT = Duration.ofMillis(250);

    /** How long a node counts as overloaded after a rejection. A rejected client backs off for at least as long. */
    static final Duration OVERLOADED_FOR = Duration.ofSeconds(1);

    private final Permits permits = new Permits();
    private final Duration queueTimeout;
    private final LongSupplier nanos;
    private final AtomicInteger queued = new AtomicInteger();
    private final AtomicInteger queuedPermits = new AtomicInteger();
    private final AtomicInteger waiting = new AtomicInteger();

    /** The permits held by the current thread's request; zero while it waits for participants. */
    private final ThreadLocal<Integer> heldPermits = ThreadLocal.withInitial(() -> 1);

    private volatile long overloadedUntil;

    public AdmissionLimiter() {
        this(QUEUE_TIMEOUT, System::nanoTime);
    }

    /**
     * Creates a limiter with the given timeout and clock.
     *
     * @param queueTimeout how long a request waits in the admission queue
     * @param nanos a monotonic clock
     */
    AdmissionLimiter(Duration queueTimeout, LongSupplier nanos) {
        this.queueTimeout = queueTimeout;
        this.nanos = nanos;
        this.overloadedUntil = nanos.getAsLong();
    }

    /** The free permits, granted in FIFO order. The count can become negative when waiting requests resume. */
    private static final class Permits extends Semaphore {

        Permits() {
            super(MAX_PERMITS, true);
        }

        /** Takes permits without waiting for them. */
        void forceAcquire(int count) {
            reducePermits(count);
        }
    }

    /**
     * Tries to admit a request that counts as {@code count} requests, at most {@link #MAX_PERMITS_PER_REQUEST}, waiting
     * briefly. If this returns true, {@link #release} must follow.
     */
    public boolean tryAcquire(int count) {
        int requestsAhead = queued.getAndIncrement();
        int permitsAhead = queuedPermits.getAndAdd(count);
        try {
            // During overload, limit the queue by permits instead of requests. In a queue full of batches, every
            // request would wait for the full timeout for as long as the overload lasts.
            int ahead = nanos.getAsLong() - overloadedUntil < 0 ? permitsAhead : requestsAhead;
            boolean admitted =
                    ahead < MAX_QUEUED && permits.tryAcquire(count, queueTimeout.toMillis(), TimeUnit.MILLISECONDS);
            if (admitted) {
                heldPermits.set(count);
            } else {
                overloadedUntil = nanos.getAsLong() + OVERLOADED_FOR.toNanos();
            }
            return admitted;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            queuedPermits.addAndGet(-count);
            queued.decrementAndGet();
        }
    }

    public void release(int count) {
        heldPermits.remove();
        permits.release(count);
    }

    /** Whether at most one request is in progress, so that there is no other request to batch it with. */
    public boolean hasAtMostOneRequest() {
        return permits.availablePermits() >= MAX_PERMITS - 1;
    }

    /** Creates the exception for a rejected request. */
    public static OverloadedException overloaded() {
        return new OverloadedException(MAX_PERMITS + " requests are in progress on this node");
    }

    /**
     * Runs work on the calling thread for a request that was admitted in a batch. It takes a permit of its own for that
     * time, and cannot be rejected.
     */
    public <T> T runWithExtraPermit(Supplier<T> work) {
        permits.forceAcquire(1);
        try {
            return work.get();
        } finally {
            permits.release();
        }
    }

    /** Runs a blocking wait on the calling thread, and releases the request's permits to other requests meanwhile. */
    public <T> T runWithoutPermits(Supplier<T> wait) {
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            return wait.get();
        }
        int count = heldPermits.get();
        permits.release(count);
        heldPermits.set(0);
        try {
            return wait.get();
        } finally {
            heldPermits.set(count);
            permits.forceAcquire(count);
            waiting.decrementAndGet();
        }
    }
}
