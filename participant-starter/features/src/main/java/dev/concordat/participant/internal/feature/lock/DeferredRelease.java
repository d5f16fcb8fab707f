package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a released timed lock until its global transaction has finished or is suspended. One thread at a time may advance it. */
final class DeferredRelease {

    private static final Logger LOG = LoggerFactory.getLogger(DeferredRelease.class);

    /** How long the lock outlasts the transaction's deadline if this process dies, for phase two and recovery. */
    private static final Duration MARGIN = Duration.ofSeconds(15);

    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(2);
    private static final Duration PHASE_TWO_WAIT = Duration.ofSeconds(5);

    private final LockName name;
    private final Grant grant;
    private final Grants grants;
    private final TransactionWatch transaction;
    private final long notBefore;
    private Duration maxTtl;
    private long renewedAt;
    private @Nullable Grant marker;
    private boolean finished;
    private boolean outlastsDeadline = true;
    private volatile @Nullable Long expectedAt;

    DeferredRelease(LockName name, Grant grant, Duration delay, Grants grants, TransactionWatch transaction) {
        this.name = name;
        this.grant = grant;
        this.grants = grants;
        this.transaction = transaction;
        this.notBefore = System.nanoTime() + delay.toNanos();
        this.renewedAt = System.nanoTime() - RENEWAL_INTERVAL.toNanos();
        this.maxTtl = desiredTtl();
    }

    LockName name() {
        return name;
    }

    /** Extends the lock and lets the transaction acquire it again. Returns false if the lock has ended. */
    boolean begin() throws InterruptedException {
        outlastsDeadline = transaction.mayCommitPrepared();
        if (!renew()) {
            return false;
        }
        allowReacquisition();
        return true;
    }

    private void allowReacquisition() throws InterruptedException {
        // During lockAtLeastFor, not even the same transaction may acquire it.
        if (marker == null && delay().toMillis() <= 0) {
            marker = grants.acquire(
                            AuxiliaryLocks.marker(transaction.scope().transaction(), name), ttl(), Duration.ZERO)
                    .orElse(null);
        }
    }

    /** Renews or releases the lock, and returns whether it has ended. With {@code mayWait}, blocks until the next renewal is due. */
    boolean advance(boolean mayWait) throws InterruptedException {
        if (System.nanoTime() - renewedAt >= interval().toNanos() && !renew()) {
            LOG.warn(
                    "A lock ended before its deferred release, lock={}, transaction={}",
                    name,
                    transaction.scope().transaction());
            Optional.ofNullable(marker).ifPresent(Grant::release);
            return true;
        }
        // If begin() could not allow it, a cancel handler that needs the lock would block the transaction forever.
        allowReacquisition();
        finished = finished || (mayWait ? transaction.awaitFinish(interval()) : transaction.hasFinished());
        return finished && release(mayWait ? interval() : Duration.ZERO);
    }

    private boolean release(Duration maxWait) throws InterruptedException {
        if (marker == null) {
            grant.releaseAfter(delay());
            return true;
        }
        // A thread that acquired the lock again may hold it beyond the transaction.
        Optional<Grant> mutex =
                grants.acquire(AuxiliaryLocks.mutex(transaction.scope().transaction(), name), ttl(), maxWait);
        if (mutex.isEmpty()) {
            return false;
        }
        try {
            // A request may have resumed the saga and used the lock meanwhile.
            finished = SagaContext.of(transaction.scope()).isEmpty() || transaction.hasFinished();
            if (finished) {
                marker.release();
                grant.release();
            }
            return finished;
        } finally {
            mutex.get().release();
        }
    }

    /** Returns how long to wait for a release that is imminent, because the transaction was just decided or suspended. Thread-safe. */
    Duration expectedWait() {
        Long deadline = expectedAt;
        if (deadline == null) {
            if (delay().toMillis() > 0 || !transaction.isEnding()) {
                return Duration.ZERO;
            }
            deadline = System.nanoTime() + PHASE_TWO_WAIT.toNanos();
            expectedAt = deadline;
        }
        return Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
    }

    private boolean renew() {
        long begin = System.nanoTime();
        try {
            if (!grant.renew(ttl())) {
                return false;
            }
        } catch (LockFailures.InvalidRequest tooLong) {
            // The coordinators limit the ttl, and do not publish their limit.
            if (ttl().toSeconds() == 0) {
                throw tooLong;
            }
            maxTtl = ttl().dividedBy(2);
            return renew();
        }
        if (marker != null) {
            marker.renew(ttl());
        }
        renewedAt = begin;
        return true;
    }

    Duration interval() {
        return Collections.min(List.of(RENEWAL_INTERVAL, ttl().dividedBy(3)));
    }

    private Duration ttl() {
        return Duration.ofMillis(Math.min(desiredTtl().toMillis(), maxTtl.toMillis()));
    }

    private Duration desiredTtl() {
        Duration timeLeft = outlastsDeadline ? transaction.scope().timeLeft() : Duration.ZERO;
        return Collections.max(List.of(timeLeft.plus(MARGIN), delay()));
    }

    private Duration delay() {
        return Duration.ofNanos(notBefore - System.nanoTime());
    }
}
