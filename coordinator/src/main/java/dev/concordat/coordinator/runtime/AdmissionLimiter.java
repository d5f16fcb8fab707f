package dev.concordat.coordinator.runtime;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Counts the calls that this node works on, so that it works on few at once and each of them is done soon. Whoever gets in
 * waits for those before him, so their number bounds the time in the queue, on a fast machine and on a slow one; and with
 * the size of a body it bounds the bytes. A burst waits at the door for a moment: what is over soon refuses nobody. Once it
 * has refused somebody, it is no burst, and no more work waits there than is inside.
 * Thread-safe.
 */
public final class AdmissionLimiter {

    /** So many keep two processors busy; with twice as many, each waits more than twice as long. */
    static final int MOST_WORKED_ON = Math.max(64, 32 * Runtime.getRuntime().availableProcessors());

    /** What one call may count for: with more it would have to wait until nearly all others are done. */
    public static final int MOST_OF_ONE = MOST_WORKED_ON / 2;

    /** Calls that wait for participants, and take no work meanwhile but their bytes. */
    static final int MOST_WAITING = 768;

    /** Each has a thread, buffers and a place in the heap; others are refused at once. */
    static final int MOST_AT_THE_DOOR = MOST_WORKED_ON;

    /** A fifth of a second more is noticed by nobody who would have to ask again after one. */
    private static final Duration PATIENCE = Duration.ofMillis(250);

    /** For so long after a refusal a node counts as overloaded: who was refused stays away for as long at least. */
    static final Duration OVERLOADED_FOR = Duration.ofSeconds(1);

    private final Places places = new Places();
    private final Duration patience;
    private final LongSupplier nanos;
    private final AtomicInteger atTheDoor = new AtomicInteger();
    private final AtomicInteger placesWanted = new AtomicInteger();
    private final AtomicInteger waiting = new AtomicInteger();

    /** How many the call has that the thread works on; none while it waits. */
    private final ThreadLocal<Integer> ofThread = ThreadLocal.withInitial(() -> 1);

    private volatile long overloadedUntil;

    public AdmissionLimiter() {
        this(PATIENCE, System::nanoTime);
    }

    /**
     * @param patience how long a call waits at the door
     * @param nanos a monotonic clock
     */
    AdmissionLimiter(Duration patience, LongSupplier nanos) {
        this.patience = patience;
        this.nanos = nanos;
        this.overloadedUntil = nanos.getAsLong();
    }

    /** Those that are free, first come, first served; fewer than none when calls that waited go on. */
    private static final class Places extends Semaphore {
        private static final long serialVersionUID = 1L;

        Places() {
            super(MOST_WORKED_ON, true);
        }

        /** Without waiting for them. */
        void take(int calls) {
            reducePermits(calls);
        }
    }

    /** Whether a call may come in, after a short wait; if so, {@link #leave()} must follow. */
    public boolean enter() {
        return enter(1);
    }

    /** The same for a call that is as much work as so many, {@link #MOST_OF_ONE} at most; {@link #leave(int)} must follow. */
    public boolean enter(int calls) {
        int callsBefore = atTheDoor.getAndIncrement();
        int placesBefore = placesWanted.getAndAdd(calls);
        try {
            // Behind a door full of groups each would wait for all of its patience, and for as long as the overload
            // lasts.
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

    /** Whether there is nobody with whom the one that is worked on could share anything. */
    public boolean isOneCallAtMost() {
        return places.availablePermits() >= MOST_WORKED_ON - 1;
    }

    /** Why nobody gets in. */
    public static OverloadedException full() {
        return new OverloadedException(MOST_WORKED_ON + " requests are in progress on this node");
    }

    /** Works on the calling thread for a call that got in with others: it has no place of its own yet, and is not refused any more. */
    public <T> T alsoWorkOn(Supplier<T> work) {
        places.take(1);
        try {
            return work.get();
        } finally {
            places.release();
        }
    }

    /** Waits for others on the calling thread, and lets as many other calls in for so long as this one has places. */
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
