package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.internal.transaction.branch.SlotClaims;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Guards the {@link SlotClaims} of one database server and lets threads wait for a slot. Thread-safe.
 */
final class ServerSlots {

    private final SlotClaims claims;
    private final int maxWaiters;
    private final Runnable onShortage;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** Counted separately, because waiters leave the condition's queue whenever they recheck. Guarded by the lock. */
    private int waiters;

    /** At most {@code maxWaiters} threads wait concurrently; {@code onShortage} runs whenever a thread waits. */
    ServerSlots(SlotClaims claims, int maxWaiters, Runnable onShortage) {
        this.claims = claims;
        this.maxWaiters = maxWaiters;
        this.onShortage = onShortage;
    }

    boolean hasWaiters() {
        return query(unused -> waiters > 0);
    }

    /** Applies a function to the current claims under the lock. */
    <T> T query(Function<SlotClaims, T> function) {
        lock.lock();
        try {
            return function.apply(claims);
        } finally {
            lock.unlock();
        }
    }

    /** Updates the claims and wakes all waiting threads to recheck. */
    void update(Consumer<SlotClaims> change) {
        lock.lock();
        try {
            change.accept(claims);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until a branch may begin.
     *
     * @param priorBranches number of branches that its transaction already has
     * @param onAdmitted runs at that moment under the lock, before any other thread is admitted
     * @return false if the wait timed out, too many threads are already waiting, or the thread was interrupted
     */
    boolean await(int priorBranches, Duration timeout, Consumer<SlotClaims> onAdmitted) {
        lock.lock();
        try {
            if (!claims.mayBegin(priorBranches)
                    && (timeout.isZero() || waiters >= maxWaiters || !awaitCapacity(priorBranches, timeout))) {
                return false;
            }
            onAdmitted.accept(claims);
            return true;
        } finally {
            lock.unlock();
        }
    }

    private boolean awaitCapacity(int priorBranches, Duration timeout) {
        waiters++;
        try {
            long remaining = timeout.toNanos();
            while (!claims.mayBegin(priorBranches)) {
                if (remaining <= 0) {
                    return false;
                }
                onShortage.run();
                remaining = changed.awaitNanos(remaining);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            waiters--;
        }
    }
}
