package dev.concordat.participant.internal.adapter.integration;

import dev.concordat.participant.lock.TimedLock;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One thread's hold on a timed lock, which is renewed in the background. Thread-safe, except for the count. */
final class RenewedHold {

    private static final Logger LOG = LoggerFactory.getLogger(RenewedHold.class);

    /** The acquisitions that have not been unlocked. */
    int count = 1;

    private final TimedLock lock;
    private final Duration ttl;
    private final Runnable unbind;
    private final Future<?> renewal;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile long renewedAt = System.nanoTime();

    RenewedHold(TimedLock lock, Duration ttl, Runnable unbind, ScheduledExecutorService renewals) {
        this.lock = lock;
        this.ttl = ttl;
        this.unbind = unbind;
        long period = Math.max(1, ttl.toMillis() / 3);
        this.renewal = renewals.scheduleWithFixedDelay(this::renew, period, period, TimeUnit.MILLISECONDS);
    }

    /** Renews the lock, and returns whether it is still held. Without a response, it is held until its ttl has passed. */
    boolean renew() {
        if (ended.get()) {
            return false;
        }
        long begin = System.nanoTime();
        try {
            if (lock.renew(ttl)) {
                renewedAt = begin;
                return true;
            }
        } catch (RuntimeException e) {
            LOG.warn("Could not renew a lock, lock={}", lock.name(), e);
            if (System.nanoTime() - renewedAt <= ttl.toNanos()) {
                return true;
            }
        }
        if (!ended.getAndSet(true)) {
            LOG.warn("Lost a lock, which may now have another holder, lock={}", lock.name());
        }
        return false;
    }

    void release() {
        ended.set(true);
        renewal.cancel(false);
        unbind.run();
        lock.close();
    }
}
