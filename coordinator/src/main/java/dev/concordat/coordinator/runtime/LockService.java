package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Lock;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LockResult;
import dev.concordat.coordinator.transaction.LockRules;
import dev.concordat.coordinator.transaction.LockTable;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;

/**
 * The lock operations of a node. Any node serves them, because holders and waiters are in the replicated state. Methods
 * block and fail like those of {@link Coordinator}. Thread-safe.
 */
public final class LockService {

    /** The number of waiters from which a further one is not urgent, because its turn is that many entries away. */
    private static final int LONG_QUEUE = 8;

    /** A shorter wait would be noticeably extended by {@link GroupCommit#LINGER}. */
    private static final Duration LONG_WAIT = Duration.ofSeconds(1);

    private final LogAccess log;
    private final LockWatch watch;
    private final TransactionAdmission transactionAdmission;
    private final InstantSource clock;
    private final LockRequestLimiter limiter;
    private final Duration maxTtl;

    public LockService(
            LogAccess log,
            LockWatch watch,
            TransactionAdmission transactionAdmission,
            InstantSource clock,
            LockRequestLimiter limiter,
            Duration maxTtl) {
        this.log = log;
        this.watch = watch;
        this.transactionAdmission = transactionAdmission;
        this.clock = clock;
        this.limiter = limiter;
        this.maxTtl = maxTtl;
    }

    /** Returns the longest ttl that a request may have. */
    public Duration maxTtl() {
        return maxTtl;
    }

    /**
     * Acquires locks, and waits for them for as long as the request allows.
     *
     * @param isAbandoned whether the client has gone, so that the request should leave the queue
     * @return any reply but {@link LockResult.Queued}
     */
    public Reply acquire(LockOperation.Acquire acquire, BooleanSupplier isAbandoned) {
        return limiter.execute(acquire, admitted -> acquireAdmitted(admitted, isAbandoned));
    }

    private Reply acquireAdmitted(LockOperation.Acquire acquire, BooleanSupplier isAbandoned) {
        long deadline = System.nanoTime() + acquire.maxWait().toNanos();
        if (acquire.holder() instanceof LockHolder.Transaction holder) {
            transactionAdmission.admit(holder.id(), log.applied());
        }
        long requestId = ThreadLocalRandom.current().nextLong();
        Reply reply = limiter.withWritePermit(acquire, () -> apply(requestId, acquire));
        if (!(reply instanceof Reply.OfLocks result && result.result() instanceof LockResult.Queued)) {
            return reply;
        }
        try {
            return awaitGrant(requestId, acquire, deadline, isAbandoned);
        } catch (UnavailableException | OverloadedException | InsufficientSpaceException e) {
            throw new IndeterminateException("the request for locks may still be granted", e);
        }
    }

    private Reply awaitGrant(
            long requestId, LockOperation.Acquire acquire, long deadline, BooleanSupplier isAbandoned) {
        boolean stopped = !await(requestId, deadline, isAbandoned);
        if (stopped) {
            // Log time may end the wait before this turn comes.
            limiter.withWritePermit(
                    acquire,
                    () -> log.applied().locks().isWaiting(requestId)
                            ? log.apply(new Command.Locking(requestId, new LockOperation.StopWaiting()))
                            : new Reply.NoResult());
        }
        expireOverdue(acquire);
        Reply reply = LockRules.currentReply(log.applied(), requestId, acquire);
        if (stopped
                && watch.isStopping()
                && reply instanceof Reply.OfLocks result
                && result.result() instanceof LockResult.Held) {
            throw new ShuttingDownException();
        }
        return reply;
    }

    /** Returns whether the request has left the queue. */
    private boolean await(long requestId, long deadline, BooleanSupplier isAbandoned) {
        try {
            for (long remaining = deadline - System.nanoTime();
                    remaining > 0;
                    remaining = deadline - System.nanoTime()) {
                if (watch.await(
                        requestId,
                        Duration.ofNanos(
                                Math.min(remaining, watch.checkInterval().toNanos())))) {
                    return true;
                }
                if (watch.isStopping() || isAbandoned.getAsBoolean()) {
                    return false;
                }
            }
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IndeterminateException("interrupted while waiting for a lock", e);
        }
    }

    /**
     * Brings the state up to date if the wait has outlasted the transaction's deadline, or this node was paused beyond
     * the end of the lock that it was granted.
     */
    private void expireOverdue(LockOperation.Acquire acquire) {
        CoordinatorState state = log.applied();
        LogTime now = LogTime.max(state.now(), new LogTime(clock.millis()));
        if (acquire.holder() instanceof LockHolder.Transaction holder) {
            if (state.table().find(holder.id()) instanceof Active active && !now.isBefore(active.deadline())) {
                log.apply(new Command.AbortIfExpired(holder.id()));
            }
        } else if (state.locks().isDue(now)) {
            log.apply(new Command.AdvanceTime());
        }
    }

    /** Renews or releases a timed lock. */
    public Reply apply(LockOperation operation) {
        return apply(ThreadLocalRandom.current().nextLong(), operation);
    }

    private Reply apply(long requestId, LockOperation operation) {
        Command command = new Command.Locking(requestId, operation);
        return joinsLongQueue(operation) ? log.applyWithLinger(command) : log.apply(command);
    }

    /** Such a request shares the entry of the next release, which halves the entries of a contended lock. */
    private boolean joinsLongQueue(LockOperation operation) {
        if (!(operation instanceof LockOperation.AcquireTimed timed)
                || timed.maxWait().compareTo(LONG_WAIT) < 0) {
            return false;
        }
        LockTable locks = log.applied().locks();
        Lock held = locks.find(timed.name());
        return held != null
                && !held.holder().equals(timed.holder())
                && locks.waitersFor(timed.name()).size() >= LONG_QUEUE;
    }

    /** Performs a linearizable read, after advancing log time if a lock or a wait is due to end. */
    public CoordinatorState read() {
        CoordinatorState state = log.read();
        if (!state.locks().isDue(new LogTime(clock.millis()))) {
            return state;
        }
        try {
            log.apply(new Command.AdvanceTime());
        } catch (IndeterminateException e) {
            throw new UnavailableException("could not bring log time up to date", e);
        }
        return log.applied();
    }

    /** Returns the state applied on this node, which is at least as recent as every reply that it has returned. */
    public CoordinatorState applied() {
        return log.applied();
    }
}
