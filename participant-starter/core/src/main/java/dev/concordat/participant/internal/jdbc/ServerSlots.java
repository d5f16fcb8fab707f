package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.branch.SlotClaims;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Guards the {@link SlotClaims} of one database server and lets threads wait for a slot. It uses a lock rather than a
 * monitor: before Java 24, a virtual thread that waits in a monitor pins its carrier, and phase two, which frees the
 * slots, would find no carrier. Thread-safe.
 */
final class ServerSlots {

    private final SlotClaims claims;
    private final int mostWaiting;
    private final Runnable shortage;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** Counted separately, because waiters leave the condition's queue whenever they recheck. Guarded by the lock. */
    private int waiting;

    /** At most {@code mostWaiting} threads wait concurrently; {@code shortage} runs whenever a thread waits. */
    ServerSlots(SlotClaims claims, int mostWaiting, Runnable shortage) {
        this.claims = claims;
        this.mostWaiting = mostWaiting;
        this.shortage = shortage;
    }

    boolean isWaitedFor() {
        lock.lock();
        try {
            return waiting > 0;
        } finally {
            lock.unlock();
        }
    }

    /** Applies a function to the current claims under the lock. */
    <T> T ask(Function<SlotClaims, T> question) {
        lock.lock();
        try {
            return question.apply(claims);
        } finally {
            lock.unlock();
        }
    }

    /** Updates the claims and wakes all waiting threads to recheck. */
    void tell(Consumer<SlotClaims> news) {
        lock.lock();
        try {
            news.accept(claims);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until a branch may begin.
     *
     * @param before number of branches that its transaction already has
     * @param then runs at that moment under the lock, before any other thread is admitted
     * @return false if the wait timed out, too many threads are already waiting, or the thread was interrupted
     */
    boolean await(int before, Duration longest, Consumer<SlotClaims> then) {
        lock.lock();
        try {
            if (!claims.mayBegin(before) && (longest.isZero() || waiting >= mostWaiting || !waited(before, longest))) {
                return false;
            }
            then.accept(claims);
            return true;
        } finally {
            lock.unlock();
        }
    }

    private boolean waited(int before, Duration longest) {
        waiting++;
        try {
            long left = longest.toNanos();
            while (!claims.mayBegin(before)) {
                if (left <= 0) {
                    return false;
                }
                shortage.run();
                left = changed.awaitNanos(left);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            waiting--;
        }
    }
}
