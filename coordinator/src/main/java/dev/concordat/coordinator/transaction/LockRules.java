package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the requests to acquire, renew and release locks. */
public final class LockRules {

    private LockRules() {}

    static Transition apply(CoordinatorState before, Command.Locking command) {
        long requestId = command.request();
        LockTable locks = before.locks();
        boolean repeated = locks.recent().contains(requestId) || locks.isWaiting(requestId);
        CoordinatorState state =
                repeated ? before : before.withLocks(locks.with(locks.recent().with(requestId)));
        return switch (command.operation()) {
            case LockOperation.Acquire acquire ->
                repeated
                        ? new Transition(state, currentReply(state, requestId, acquire), List.of())
                        : acquire(state, requestId, acquire);
            case LockOperation.Renew renew -> renew(state, renew, repeated);
            case LockOperation.Release release ->
                repeated ? result(state, new LockResult.Done()) : release(state, release);
            case LockOperation.StopWaiting stop -> {
                LockWaiter waiter = locks.queue().byRequest().get(requestId);
                yield result(
                        waiter == null ? state : LockGrants.releaseAndGrant(state, List.of(), List.of(waiter)),
                        new LockResult.Done());
            }
        };
    }

    /** Returns what has become of a request that was applied earlier. */
    public static Reply currentReply(CoordinatorState state, long requestId, LockOperation.Acquire acquire) {
        if (acquire instanceof LockOperation.AcquireForTransaction locking) {
            // A repeated begin has the rejections of this request: not the owner, decided, forgotten.
            if (EnlistmentRules.begin(state, locking.begin()).reply() instanceof Reply.Rejected rejected) {
                return rejected;
            }
        }
        if (state.locks().isWaiting(requestId)) {
            return new Reply.OfLocks(new LockResult.Queued());
        }
        List<Lock> granted = new ArrayList<>();
        LockName free = null;
        for (LockName name : acquire.names()) {
            Lock lock = state.locks().find(name);
            if (lock == null) {
                free = name;
            } else if (lock.holder().equals(acquire.holder())) {
                granted.add(lock);
            } else {
                return new Reply.OfLocks(new LockResult.Held(name, lock));
            }
        }
        return new Reply.OfLocks(free == null ? new LockResult.Granted(granted) : new LockResult.Held(free, null));
    }

    private static Transition acquire(CoordinatorState state, long requestId, LockOperation.Acquire acquire) {
        LogTime deadline = state.now().plus(acquire.maxWait());
        return switch (acquire) {
            case LockOperation.AcquireTimed timed -> acquire(state, requestId, timed, timed.ttl(), deadline);
            case LockOperation.AcquireForTransaction locking -> {
                Transition begun = EnlistmentRules.begin(state, locking.begin());
                if (!(begun.reply() instanceof Reply.Accepted accepted
                        && accepted.transaction() instanceof Active active)) {
                    yield begun;
                }
                yield active.isExpired(state.now())
                        ? abortOverdue(begun.state(), requestId, locking)
                        : acquire(begun.state(), requestId, locking, null, LogTime.min(deadline, active.deadline()));
            }
        };
    }

    private static Transition abortOverdue(
            CoordinatorState state, long requestId, LockOperation.AcquireForTransaction locking) {
        TransactionId id = locking.begin().id();
        Transition aborted = DecisionRules.expire(state, new Command.AbortIfExpired(id));
        CoordinatorState after = LockGrants.updateLocks(aborted.state(), id);
        return new Transition(after, currentReply(after, requestId, locking), aborted.effects());
    }

    private static Transition acquire(
            CoordinatorState state,
            long requestId,
            LockOperation.Acquire acquire,
            @Nullable Duration ttl,
            LogTime deadline) {
        LockResult refusal = LockAdmission.refusalOf(state, acquire);
        if (refusal != null) {
            return result(state, refusal);
        }
        LockQueue queue = state.locks().queue();
        LockWaiter waiter = new LockWaiter(
                requestId, queue.nextArrival(), acquire.holder(), acquire.names(), ttl, state.now(), deadline);
        CoordinatorState after = new GrantRound(state).tryGrant(waiter);
        if (after == null && state.now().isBefore(deadline)) {
            LockResult full = LockAdmission.refusalToQueue(queue, waiter);
            return full == null
                    ? result(state.withLocks(state.locks().with(waiter)), new LockResult.Queued())
                    : result(state, full);
        }
        after = after == null ? state : after;
        return new Transition(after, currentReply(after, requestId, acquire), List.of());
    }

    private static Transition renew(CoordinatorState state, LockOperation.Renew renew, boolean repeated) {
        LockTable locks = state.locks();
        Lock lock = locks.find(renew.name());
        if (lock == null) {
            return result(state, new LockResult.Lost(renew.name()));
        }
        if (lock.token() != renew.token()
                || !(lock.holder() instanceof LockHolder.Timed holder)
                || !holder.name().equals(renew.holder().name())) {
            return result(state, new LockResult.Held(renew.name(), lock));
        }
        if (!holder.isModifiableBy(renew.holder().owner())) {
            return result(state, new LockResult.NotOwner(renew.name()));
        }
        Lock renewed = repeated ? lock : lock.renewedUntil(state.now().plus(renew.ttl()));
        LockTable changed = locks.with(renewed).with(locks.counters().withTtl(renew.ttl()));
        return result(state.withLocks(changed), new LockResult.Granted(List.of(renewed)));
    }

    private static Transition release(CoordinatorState state, LockOperation.Release release) {
        Lock lock = state.locks().find(release.name());
        if (lock == null) {
            return result(state, new LockResult.Done());
        }
        // Not even an operator releases the lock of a transaction that may still write (R11).
        if (lock.token() != release.token() || !(lock.holder() instanceof LockHolder.Timed holder)) {
            return result(state, new LockResult.Held(release.name(), lock));
        }
        List<Effect> effects = List.of();
        if (!holder.isModifiableBy(release.principal())) {
            if (release.operator() == null) {
                return result(state, new LockResult.NotOwner(release.name()));
            }
            effects = List.of(new Effect.OperatorActed(
                    state.now(),
                    new Command.RecordAction(
                            release.operator(), "release-lock", release.name().value(), null)));
        }
        return new Transition(
                LockGrants.releaseAndGrant(state, List.of(release.name()), List.of()),
                new Reply.OfLocks(new LockResult.Done()),
                effects);
    }

    private static Transition result(CoordinatorState state, LockResult result) {
        return new Transition(state, new Reply.OfLocks(result), List.of());
    }
}
