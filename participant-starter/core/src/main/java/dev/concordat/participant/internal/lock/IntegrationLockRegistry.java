package dev.concordat.participant.internal.lock;

import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/** Offers timed locks as Spring Integration's {@code LockRegistry}. Thread-safe. */
@SuppressWarnings("rawtypes") // The interface has a type parameter only since Spring Integration 7.
public final class IntegrationLockRegistry implements LockRegistry, AutoCloseable {

    private final RenewedLock.Shared shared;

    /** Creates a registry whose locks are renewed while they are held, and end {@code ttl} after their holder died. */
    public IntegrationLockRegistry(CoordinatorTimedLocks locks, Duration ttl) {
        ScheduledThreadPoolExecutor renewals = new ScheduledThreadPoolExecutor(2, task -> {
            Thread thread = new Thread(null, task, "concordat-lock-renewal", 0, false);
            thread.setDaemon(true);
            return thread;
        });
        renewals.setRemoveOnCancelPolicy(true);
        this.shared = new RenewedLock.Shared(locks, ttl, renewals, new ConcurrentHashMap<>());
    }

    @Override
    public Lock obtain(Object key) {
        return new RenewedLock(new LockName(key.toString()).value(), shared);
    }

    @Override
    public void close() {
        shared.renewals().shutdownNow();
    }
}
