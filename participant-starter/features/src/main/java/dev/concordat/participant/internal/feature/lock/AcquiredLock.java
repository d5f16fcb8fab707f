package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.GlobalTransactionException;
import dev.concordat.participant.internal.coordinator.request.CommitReply.NothingDecided;
import dev.concordat.participant.lock.TimedLock;
import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.TransientDataAccessException;

/** A timed lock as the application sees it. Its release in a global transaction is deferred until that has finished. Thread-safe. */
public final class AcquiredLock implements TimedLock {

    /** What the locks of a service share; {@code current} returns the calling thread's transaction. */
    record Context(Grants grants, DeferredReleases releases, Supplier<Optional<TransactionWatch>> current) {}

    /** The transaction in which a lock was acquired, and its {@linkplain AuxiliaryLocks#mutex mutex}. */
    record Origin(TransactionWatch transaction, Grant mutex) {}

    private final LockName name;
    private final Grant grant;
    private final Duration initialTtl;
    private final @Nullable Origin origin;
    private final @Nullable LockName marker;
    private final Context context;

    /** Keeps a renewal from shortening the lock after its release was deferred. */
    private final ReadWriteLock requests = new ReentrantReadWriteLock();

    private boolean released;

    /** Creates a lock. If a deferred release already holds the name, {@code grant} is its mutex and {@code marker} its marker. */
    AcquiredLock(
            LockName name,
            Grant grant,
            Duration ttl,
            @Nullable Origin origin,
            @Nullable LockName marker,
            Context context) {
        this.name = name;
        this.grant = grant;
        this.initialTtl = ttl;
        this.origin = origin;
        this.marker = marker;
        this.context = context;
    }

    @Override
    public String name() {
        return name.value();
    }

    @Override
    public long token() {
        return grant.token();
    }

    @Override
    public boolean renew(Duration ttl) {
        requests.readLock().lock();
        try {
            return !released && renewGrants(ttl);
        } finally {
            requests.readLock().unlock();
        }
    }

    private boolean renewGrants(Duration ttl) {
        boolean held = grant.renew(ttl);
        if (held && marker != null) {
            return context.grants().isHeld(marker);
        }
        if (!held || origin == null) {
            return held;
        }
        // The grant excludes all others even if the mutex has ended.
        origin.mutex().renew(ttl);
        return true;
    }

    private boolean isReacquired() {
        return marker != null;
    }

    @Override
    public void close() {
        releaseAfter(Duration.ZERO);
    }

    /** Releases the lock when both the delay has passed and its global transaction, if any, has finished. */
    public void releaseAfter(Duration delay) {
        if (!markReleased()) {
            return;
        }
        Optional<TransactionWatch> acquiring = Optional.ofNullable(origin).map(Origin::transaction);
        // An acquiring transaction that is still open encloses any other on this thread.
        acquiring
                .filter(TransactionWatch::isOpen)
                .or(context.current())
                .or(() -> acquiring)
                .ifPresentOrElse(transaction -> releaseIn(transaction, delay), () -> grant.releaseAfter(delay));
        if (origin != null && !isReacquired()) {
            origin.mutex().release();
        }
    }

    private boolean markReleased() {
        requests.writeLock().lock();
        try {
            boolean first = !released;
            released = true;
            return first;
        } finally {
            requests.writeLock().unlock();
        }
    }

    private void releaseIn(TransactionWatch transaction, Duration delay) {
        DeferredRelease deferred = new DeferredRelease(name, grant, delay, context.grants(), transaction);
        try {
            if (!LockThreads.uninterruptibly(() -> defer(transaction, deferred))) {
                grant.releaseAfter(delay);
                return;
            }
        } catch (DataAccessException | GlobalTransactionException e) {
            transaction.abort(
                    e instanceof TransientDataAccessException
                            ? NothingDecided.reasonWithoutResponse(String.valueOf(e.getMessage()))
                            : NothingDecided.REJECTED,
                    "the lock " + name + " could not be kept until the end of the transaction: " + e.getMessage());
        }
        context.releases().add(deferred);
    }

    /** Returns false if the grant need not be kept. */
    private boolean defer(TransactionWatch transaction, DeferredRelease deferred) throws InterruptedException {
        boolean acquiredInTransaction = origin != null
                && origin.transaction()
                        .scope()
                        .transaction()
                        .equals(transaction.scope().transaction());
        if (!acquiredInTransaction) {
            transaction.register();
        }
        if (!transaction.isOpen() && transaction.hasFinished()) {
            return false;
        }
        boolean alreadyDeferred = acquiredInTransaction && isReacquired();
        boolean held = alreadyDeferred ? renewGrants(initialTtl) : deferred.begin();
        if (!held) {
            transaction.abort(
                    "lock-lost",
                    "the lock " + name
                            + " ended before its release, so it may have had another holder. Raise its ttl, or renew it");
        }
        return held && !alreadyDeferred;
    }
}
