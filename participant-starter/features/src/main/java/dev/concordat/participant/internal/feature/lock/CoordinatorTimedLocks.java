package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CompletingTransaction;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.context.ScopeLocks;
import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.TimedLock;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;

/** Acquires timed locks at the default cluster. Thread-safe. */
public final class CoordinatorTimedLocks implements DistributedLocks, AutoCloseable {

    /** A saga may be resumed while the release that its suspension has triggered still holds the mutex. */
    private static final Duration RELEASE_TIME = Duration.ofSeconds(2);

    private final AbandonedRequests abandoned = new AbandonedRequests();
    private final Grants grants;
    private final AcquiredLock.Context context;
    private final Map<Acquirer, TimedLock> currentLocks = new ConcurrentHashMap<>();

    private record Acquirer(String name, Thread thread) {}

    /** Creates the locks of a service; {@code participant} begins the holder names that operators see. */
    public CoordinatorTimedLocks(Supplier<Clusters> clusters, ParticipantName participant) {
        this.grants = new Grants(
                () -> new LockClient(clusters.get().defaultCluster().client()), participant.value(), abandoned::add);
        this.context = new AcquiredLock.Context(
                grants,
                new DeferredReleases(),
                () -> BranchScope.current()
                        .filter(scope -> !scope.isReadOnly())
                        .map(scope -> new TransactionWatch(
                                scope, clusters.get().get(scope.cluster()).client(), participant)));
    }

    @Override
    public Optional<TimedLock> tryAcquire(String name, Duration ttl) {
        return acquire(new LockName(name), ttl).map(TimedLock.class::cast);
    }

    @Override
    public Optional<TimedLock> tryAcquire(String name, Duration ttl, Duration maxWait) throws InterruptedException {
        return acquire(new LockName(name), ttl, maxWait).map(TimedLock.class::cast);
    }

    public Optional<AcquiredLock> acquire(LockName name, Duration ttl) {
        try {
            return acquire(name, ttl, Duration.ZERO);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CannotAcquireLockException("Interrupted while requesting the lock " + name, e);
        }
    }

    private Optional<AcquiredLock> acquire(LockName name, Duration ttl, Duration maxWait) throws InterruptedException {
        TransactionWatch transaction = context.current().get().orElse(null);
        if (transaction != null) {
            return acquireIn(transaction.scope().transaction(), transaction, name, ttl, maxWait);
        }
        TransactionId completing = CompletingTransaction.current().orElse(null);
        return completing == null
                ? request(name, ttl, maxWait).map(grant -> new AcquiredLock(name, grant, ttl, null, null, context))
                : acquireIn(completing, null, name, ttl, maxWait);
    }

    private Optional<Grant> request(LockName name, Duration ttl, Duration maxWait) throws InterruptedException {
        return grants.acquire(
                name, ttl, maxWait.toMillis() > 0 ? maxWait : context.releases().expectedWait(name));
    }

    /**
     * Acquires the mutex first, so that a request never queues for a lock that its own transaction is going to keep.
     *
     * @param transaction null in phase two, where a release is not deferred
     */
    private Optional<AcquiredLock> acquireIn(
            TransactionId id, @Nullable TransactionWatch transaction, LockName name, Duration ttl, Duration maxWait)
            throws InterruptedException {
        long begin = System.nanoTime();
        Duration mutexWait =
                transaction != null && SagaContext.of(transaction.scope()).isPresent()
                        ? Collections.max(List.of(maxWait, RELEASE_TIME))
                        : maxWait;
        Grant mutex = grants.acquire(AuxiliaryLocks.mutex(id, name), Collections.max(List.of(ttl, maxWait)), mutexWait)
                .orElse(null);
        if (mutex == null) {
            return Optional.empty();
        }
        Optional<Grant> grant = Optional.empty();
        Optional<AcquiredLock> lock = Optional.empty();
        try {
            LockName marker = Optional.of(AuxiliaryLocks.marker(id, name))
                    .filter(grants::isHeld)
                    .orElse(null);
            grant = marker != null
                    ? Optional.of(mutex)
                    : request(name, ttl, maxWait.minusNanos(System.nanoTime() - begin));
            if (grant.isPresent()) {
                AcquiredLock.Origin origin = null;
                if (transaction != null) {
                    transaction.register();
                    ScopeLocks.recordAcquired(transaction.scope(), List.of(name.value()));
                    origin = new AcquiredLock.Origin(transaction, mutex);
                }
                if (origin == null && marker == null) {
                    mutex.release();
                } else if (!maxWait.isZero()) {
                    mutex.renew(ttl);
                }
                lock = Optional.of(new AcquiredLock(name, grant.get(), ttl, origin, marker, context));
            }
            return lock;
        } finally {
            if (lock.isEmpty()) {
                grant.ifPresent(Grant::release);
                mutex.release();
            }
        }
    }

    public Optional<String> foreignHolder(LockName name) {
        return grants.foreignHolder(name);
    }

    @Override
    public Optional<TimedLock> current(String name) {
        return Optional.ofNullable(currentLocks.get(new Acquirer(name, Thread.currentThread())));
    }

    /** Makes the lock {@linkplain #current current} for this thread, until the result is run on any thread. */
    public Runnable bind(String name, TimedLock lock) {
        Acquirer acquirer = new Acquirer(name, Thread.currentThread());
        currentLocks.put(acquirer, lock);
        return () -> currentLocks.remove(acquirer, lock);
    }

    @Override
    public void close() {
        context.releases().close();
        abandoned.close();
    }
}
