package dev.concordat.participant.internal.lock;

import dev.concordat.participant.lock.TimedLock;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A re-entrant {@link Lock} on a timed lock, which is renewed in the background until it is unlocked. Thread-safe. */
record RenewedLock(String name, Shared shared) implements Lock {

    private static final Logger LOG = LoggerFactory.getLogger(RenewedLock.class);

    /** The longest wait of one request. A longer wait joins the queue again. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

    /** The state of all locks of a registry. */
    record Shared(
            CoordinatorTimedLocks locks,
            Duration ttl,
            ScheduledExecutorService renewals,
            Map<Owner, Holding> holdings) {}

    record Owner(String name, Thread thread) {}

    /** One thread's hold. Only that thread uses {@code count}. */
    static final class Holding {

        private final TimedLock lock;
        private final Runnable unbind;
        private final Future<?> renewal;
        private final AtomicBoolean lost = new AtomicBoolean();
        private volatile long renewedAt = System.nanoTime();
        private int count = 1;

        Holding(TimedLock lock, Shared shared) {
            this.lock = lock;
            this.unbind = shared.locks().bind(lock);
            long period = Math.max(1, shared.ttl().toMillis() / 3);
            this.renewal = shared.renewals()
                    .scheduleWithFixedDelay(() -> renew(shared.ttl()), period, period, TimeUnit.MILLISECONDS);
        }

        private void renew(Duration ttl) {
            try {
                long begin = System.nanoTime();
                if (!lost.get() && lock.renew(ttl)) {
                    renewedAt = begin;
                } else {
                    lost.set(true);
                }
            } catch (RuntimeException e) {
                LOG.warn("Could not renew a lock, retrying, lock={}", lock.name(), e);
            }
        }
    }

    @Override
    public void lock() {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    lockInterruptibly();
                    return;
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        while (!tryLock(LONGEST_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
            LOG.debug("Still waiting for a lock, lock={}", name);
        }
    }

    @Override
    public boolean tryLock() {
        return reenter() || hold(shared.locks().tryAcquire(name, shared.ttl()));
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        long begin = System.nanoTime();
        long left = unit.toNanos(time);
        do {
            Duration wait = Duration.ofNanos(Math.min(Math.max(0, left), LONGEST_WAIT.toNanos()));
            if (reenter() || hold(shared.locks().tryAcquire(name, shared.ttl(), wait))) {
                return true;
            }
            left = unit.toNanos(time) - (System.nanoTime() - begin);
        } while (time > 0 && left > 0);
        return false;
    }

    private boolean reenter() {
        Holding holding = shared.holdings().get(owner());
        if (holding != null) {
            holding.count++;
        }
        return holding != null;
    }

    private boolean hold(Optional<TimedLock> acquired) {
        acquired.ifPresent(lock -> shared.holdings().put(owner(), new Holding(lock, shared)));
        return acquired.isPresent();
    }

    /**
     * Releases the lock.
     *
     * @throws ConcurrentModificationException if the lock ended meanwhile, as Spring Integration's own registries do
     */
    @Override
    public void unlock() {
        Holding holding = shared.holdings().get(owner());
        if (holding == null) {
            throw new IllegalMonitorStateException("This thread does not hold the lock " + name);
        }
        if (--holding.count > 0) {
            return;
        }
        shared.holdings().remove(owner());
        holding.renewal.cancel(false);
        holding.unbind.run();
        // Read before the release, after which a renewal that is in flight fails too.
        boolean wasLost = holding.lost.get()
                || System.nanoTime() - holding.renewedAt > shared.ttl().toNanos();
        holding.lock.close();
        if (wasLost) {
            throw new ConcurrentModificationException(
                    "The lock " + name + " ended while it was held, because it could not be renewed in time");
        }
    }

    private Owner owner() {
        return new Owner(name, Thread.currentThread());
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("Distributed locks have no conditions");
    }
}
