package dev.concordat.participant.internal.adapter.integration;

import dev.concordat.participant.internal.feature.lock.CoordinatorTimedLocks;
import dev.concordat.participant.internal.feature.lock.LockThreads;
import dev.concordat.participant.lock.TimedLock;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * A re-entrant {@link Lock} on a timed lock, which is renewed in the background until it is unlocked. Every operation of the
 * holder checks that the lock is still held. If not, {@code tryLock} returns false, and {@code lock} and {@code unlock} throw
 * {@link ConcurrentModificationException}, the exception of Spring Integration's own registries. Thread-safe.
 */
record RenewedLock(String name, Duration ttl, Shared shared) implements Lock {

    /** The longest wait of one request. A longer wait joins the queue again. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /**
     * The state of all locks of a registry.
     *
     * @param lost the acquisitions that were lost and not yet unlocked. They do not prevent a new one, because Spring
     *     Integration's leader election never unlocks them
     */
    record Shared(
            CoordinatorTimedLocks locks,
            ScheduledExecutorService renewals,
            Map<Owner, RenewedHold> holds,
            Map<Owner, Integer> lost) {}

    record Owner(String name, Thread thread) {}

    RenewedLock withTtl(Duration other) {
        return new RenewedLock(name, other, shared);
    }

    @Override
    public void lock() {
        if (!LockThreads.uninterruptibly(() -> tryLock(Long.MAX_VALUE, TimeUnit.NANOSECONDS))) {
            throw lost();
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        if (!tryLock(Long.MAX_VALUE, TimeUnit.NANOSECONDS)) {
            throw lost();
        }
    }

    @Override
    public boolean tryLock() {
        return LockThreads.uninterruptibly(() -> tryLock(0, TimeUnit.NANOSECONDS));
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        RenewedHold hold = shared.holds().get(owner());
        if (hold == null) {
            return acquire(Math.max(0, unit.toNanos(time)));
        }
        if (!verify(hold)) {
            return false;
        }
        hold.count++;
        return true;
    }

    private boolean acquire(long nanos) throws InterruptedException {
        long begin = System.nanoTime();
        long remaining = nanos;
        do {
            TimedLock lock = shared.locks()
                    .tryAcquire(name, ttl, Duration.ofNanos(Math.min(remaining, MAX_WAIT.toNanos())))
                    .orElse(null);
            if (lock != null) {
                shared.holds()
                        .put(owner(), new RenewedHold(lock, ttl, shared.locks().bind(name, lock), shared.renewals()));
                return true;
            }
            remaining = nanos - (System.nanoTime() - begin);
        } while (remaining > 0);
        return false;
    }

    @Override
    public void unlock() {
        RenewedHold hold = shared.holds().get(owner());
        if (hold != null && verify(hold)) {
            if (--hold.count == 0) {
                release(hold);
            }
            return;
        }
        if (!shared.lost().containsKey(owner())) {
            throw new IllegalMonitorStateException("This thread does not hold the lock " + name);
        }
        shared.lost().computeIfPresent(owner(), (owner, count) -> count == 1 ? null : count - 1);
        throw lost();
    }

    /** Returns whether the lock is still held, and otherwise records the loss. */
    private boolean verify(RenewedHold hold) {
        if (hold.renew()) {
            return true;
        }
        shared.lost().merge(owner(), hold.count, Integer::sum);
        release(hold);
        return false;
    }

    private void release(RenewedHold hold) {
        shared.holds().remove(owner());
        hold.release();
    }

    private ConcurrentModificationException lost() {
        return new ConcurrentModificationException("The lock " + name
                + " ended while it was held, because it could not be renewed in time or an operator released it");
    }

    private Owner owner() {
        return new Owner(name, Thread.currentThread());
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("Distributed locks have no conditions");
    }
}
