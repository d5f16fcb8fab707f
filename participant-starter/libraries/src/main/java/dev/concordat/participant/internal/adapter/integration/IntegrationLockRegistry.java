package dev.concordat.participant.internal.adapter.integration;

import dev.concordat.participant.internal.feature.lock.CoordinatorTimedLocks;
import dev.concordat.participant.internal.feature.lock.LockThreads;
import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/** Offers timed locks as Spring Integration's {@code LockRegistry}. Thread-safe. */
@SuppressWarnings("rawtypes") // The interface has a type parameter only since Spring Integration 7.
public final class IntegrationLockRegistry implements LockRegistry, AutoCloseable {

    private final RenewedLock.Shared shared;
    private final Duration ttl;

    /** Creates a registry whose locks are renewed while they are held, and end {@code ttl} after their holder died. */
    public IntegrationLockRegistry(CoordinatorTimedLocks locks, Duration ttl) {
        this.ttl = ttl;
        this.shared = new RenewedLock.Shared(
                locks,
                LockThreads.create("concordat-lock-renewal", 2),
                new ConcurrentHashMap<>(),
                new ConcurrentHashMap<>());
    }

    @Override
    public Lock obtain(Object key) {
        return DistributedLockAdapter.adapt(new RenewedLock(new LockName(key.toString()).value(), ttl, shared));
    }

    @Override
    public void close() {
        shared.renewals().shutdownNow();
    }
}
