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
    static final int MOST_WORKED_ON = Math.max(64, 32 * Runtime.getRuntime().availableProcessors());

    /** Maximum permits for one request. With more, it would have to wait until nearly all other requests are done. */
    public static final int MOST_OF_ONE = MOST_WORKED_ON / 2;

    /** Maximum number of requests that release their permits while waiting for participants, and use only memory. */
    static final int MOST_WAITING = 768;

    /**
     * Length of the admission queue, where each request uses a thread, buffers and heap. Further requests are rejected
     * immediately.
     */
    static final int MOST_AT_THE_DOOR = MOST_WORKED_ON;

    /**
     * Maximum wait in the admission queue. It is short compared with the second after which a rejected client retries.
     */
    private static final Duration PATIENCE = Duration.ofMillis(250);

    /** How long a node counts as overloaded after a rejection. A rejected client backs off for at least as long. */
    static final Duration OVERLOADED_FOR = Duration.ofSeconds(1);

    private final Places places = new Places();
    private final Duration patience;
    private final LongSupplier nanos;
    private final AtomicInteger atTheDoor = new AtomicInteger();
    private final AtomicInteger placesWanted = new AtomicInteger();
    private final AtomicInteger waiting = new AtomicInteger();

    /** The permits held by the current thread's request; zero while it waits for participants. */
    private final ThreadLocal<Integer> ofThread = ThreadLocal.withInitial(() -> 1);

    private volatile long overloadedUntil;

    public AdmissionLimiter() {
        this(PATIENCE, System::nanoTime);
    }

    /**
     * Creates a limiter with the given timeout and clock.
     *
     * @param patience how long a request waits in the admission queue
     * @param nanos a monotonic clock
     */
    AdmissionLimiter(Duration patience, LongSupplier nanos) {
        this.patience = patience;
        this.nanos = nanos;
        this.overloadedUntil = nanos.getAsLong();
    }

    /** The free permits, granted in FIFO order. The count can become negative when waiting requests resume. */
    private static final class Places extends Semaphore {
        private static final long serialVersionUID = 1L;

        Places() {
            super(MOST_WORKED_ON, true);
        }

        /** Takes permits without waiting for them. */
        void take(int calls) {
            reducePermits(calls);
        }
    }

    /** Tries to admit a request, waiting briefly. If this returns true, {@link #leave()} must follow. */
    public boolean enter() {
        return enter(1);
    }

    /**
     * Tries to admit a request that counts as {@code calls} requests, at most {@link #MOST_OF_ONE}. If this returns
     * true, {@link #leave(int)} must follow.
     */
    public boolean enter(int calls) {
        int callsBefore = atTheDoor.getAndIncrement();
        int placesBefore = placesWanted.getAndAdd(calls);
        try {
            // During overload, limit the queue by permits instead of requests. In a queue full of batches, every
            // request would wait for the full timeout for as long as the overload lasts.
            int before = nanos.getAsLong() - overloadedUntil < 0 ? placesBefore : callsBefore;
            boolean entered =
                    before < MOST_AT_THE_DOOR && places.tryAcquire(calls, patience.toMillis(), TimeUnit.MILLISECONDS);
            if (entered) {
                ofThread.set(calls);
            } else {
                overloadedUntil = nanos.getAsLong() + OVERLOADED_FOR.toNanos();
            }
            return entered;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            placesWanted.addAndGet(-calls);
            atTheDoor.decrementAndGet();
        }
    }

    public void leave() {
        leave(1);
    }

    public void leave(int calls) {
        ofThread.remove();
        places.release(calls);
    }

    /** Whether at most one request is in progress, so that there is no other request to batch it with. */
    public boolean isOneCallAtMost() {
        return places.availablePermits() >= MOST_WORKED_ON - 1;
    }

    /** Creates the exception for a rejected request. */
    public static OverloadedException full() {
        return new OverloadedException(MOST_WORKED_ON + " requests are in progress on this node");
    }

    /**
     * Runs work on the calling thread for a request that was admitted in a batch. It takes a permit of its own for that
     * time, and cannot be rejected.
     */
    public <T> T alsoWorkOn(Supplier<T> work) {
        places.take(1);
        try {
            return work.get();
        } finally {
            places.release();
        }
    }

    /** Runs a blocking wait on the calling thread, and releases the request's permits to other requests meanwhile. */
    public <T> T whileWaiting(Supplier<T> wait) {
        if (waiting.incrementAndGet() > MOST_WAITING) {
            waiting.decrementAndGet();
            return wait.get();
        }
        int calls = ofThread.get();
        places.release(calls);
        ofThread.set(0);
        try {
            return wait.get();
        } finally {
            ofThread.set(calls);
            places.take(calls);
            waiting.decrementAndGet();
        }
    }
}
