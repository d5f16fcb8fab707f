package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Ends locks and waits, and passes locks on to their waiters in the same step. Between two commands, no timed lock or
 * wait is overdue and no waiter can be granted.
 */
final class LockGrants {

    private LockGrants() {}

    /** Ends the timed locks and the waits whose time has passed in log time (R12). */
    static CoordinatorState expire(CoordinatorState state) {
        LockTable locks = state.locks();
        if (locks.isIdle() || !locks.isDue(state.now())) {
            return state;
        }
        return end(
                state,
                locks.held().byExpiry().upTo(state.now()),
                locks.queue().byEnd().upTo(state.now()));
    }

    /** Updates the locks of the transactions that a command has decided, finished or forgotten. */
    static Transition follow(Command command, Transition applied) {
        CoordinatorState state = applied.state();
        if (state.locks().isIdle()) {
            return applied;
        }
        if (command instanceof Command.OfTransaction changed) {
            state = follow(state, changed.id());
        }
        for (Effect effect : applied.effects()) {
            if (effect instanceof Effect.Forgotten forgotten) {
                state = follow(state, forgotten.transaction());
            }
        }
        return new Transition(state, applied.reply(), applied.effects());
    }

    /**
     * A decided transaction stops waiting. It keeps its locks until it is finished, because its databases do not show
     * the outcome before that (R11).
     */
    static CoordinatorState follow(CoordinatorState state, TransactionId id) {
        LockHolder holder = new LockHolder.Transaction(id);
        Set<LockName> held = state.locks().held().byHolder().get(holder);
        Set<LockWaiter> waiters = state.locks().queue().byHolder().get(holder);
        if (held.isEmpty() && waiters.isEmpty()) {
            return state;
        }
        return switch (state.find(id)) {
            case null -> end(state, held, waiters);
            case Finished finished -> end(state, held, waiters);
            case Undelivered undelivered -> end(RetentionRules.keepIfHolder(state, id), List.of(), waiters);
            case Active active -> state;
        };
    }

    /** Releases the locks and removes the waiters, and then grants every request that this unblocks. */
    static CoordinatorState end(CoordinatorState state, Collection<LockName> released, Collection<LockWaiter> gone) {
        LockTable locks = state.locks();
        Set<LockName> affected = new LinkedHashSet<>(released);
        for (LockName name : released) {
            locks = locks.without(name);
        }
        for (LockWaiter waiter : gone) {
            locks = locks.without(waiter);
            affected.addAll(waiter.names());
        }
        return grantWaiters(state.withLocks(locks), affected);
    }

    /** Grants a new request unless it has to wait, and otherwise returns null. */
    static @Nullable CoordinatorState tryGrant(CoordinatorState state, LockWaiter request) {
        return switch (turnOf(state, request, new LockBlockers(state.locks()))) {
            case BLOCKED -> null;
            case FIRST -> grant(state, request);
            case PASSES -> grantWaiters(grant(state, request), request.names());
        };
    }

    /**
     * Grants in order of arrival. Only the first waiters of the affected locks and the requests of holders can have been
     * unblocked, so the cost does not grow with the number of other waiters.
     */
    private static CoordinatorState grantWaiters(CoordinatorState before, Collection<LockName> affected) {
        LockQueue queue = before.locks().queue();
        NavigableSet<LockWaiter> candidates = new TreeSet<>();
        affected.stream().flatMap(name -> Stream.ofNullable(queue.first(name))).forEach(candidates::add);
        if (candidates.isEmpty()) {
            return before;
        }
        candidates.addAll(requestsOfBlockers(before.locks()));
        CoordinatorState state = before;
        LockBlockers blockers = new LockBlockers(state.locks());
        Set<LockHolder> served = new TreeSet<>();
        while (!candidates.isEmpty()) {
            LockWaiter next = candidates.removeFirst();
            Turn turn = turnOf(state, next, blockers);
            if (turn == Turn.BLOCKED) {
                continue;
            }
            state = grant(state, next);
            if (turn == Turn.PASSES && !state.nodes().hasRevisedLocks()) {
                // At level 6, passing can unblock an earlier request.
                blockers = new LockBlockers(state.locks());
                candidates.addAll(requestsOfBlockers(state.locks()));
                served.clear();
            } else if (served.add(next.holder())) {
                candidates.addAll(
                        state.locks().queue().byHolder().get(next.holder()).tailSet(next));
            }
        }
        return state;
    }

    private static List<LockWaiter> requestsOfBlockers(LockTable locks) {
        return locks.waitingHolders().stream()
                .filter(locks::mayBlockWaiters)
                .flatMap(holder -> locks.queue().byHolder().get(holder).stream())
                .toList();
    }

    private enum Turn {
        BLOCKED,
        /** No earlier request waits for any of its free locks. */
        FIRST,
        /** Its holder blocks the earlier requests, so waiting behind them would be a deadlock. */
        PASSES
    }

    private static Turn turnOf(CoordinatorState state, LockWaiter request, LockBlockers blockers) {
        LockTable locks = state.locks();
        Turn turn = Turn.FIRST;
        for (LockName name : request.names()) {
            Lock lock = locks.find(name);
            if (lock != null && !lock.holder().equals(request.holder())) {
                return Turn.BLOCKED;
            }
            LockWaiter earlier = lock == null ? locks.reservedFor(name, request) : null;
            if (earlier != null) {
                boolean mayPass = turn == Turn.PASSES || locks.mayBlockWaiters(request.holder());
                if (!mayPass || !blockers.blocks(locks, request.holder(), earlier)) {
                    return Turn.BLOCKED;
                }
                turn = Turn.PASSES;
            }
        }
        return turn == Turn.FIRST || state.nodes().hasRevisedLocks() || Level6Passing.allows(locks, request)
                ? turn
                : Turn.BLOCKED;
    }

    /** The ttl starts now, so that a long wait never yields a lock that has already expired. */
    private static CoordinatorState grant(CoordinatorState state, LockWaiter waiter) {
        LockTable locks = state.locks().without(waiter);
        Duration ttl = waiter.ttl();
        LogTime expiresAt = ttl == null ? null : state.now().plus(ttl);
        LogTime tokenTime =
                LogTime.max(state.table().lostUntil(), state.nodes().hasRevisedLocks() ? state.now() : LogTime.ZERO);
        LockCounters counters =
                ttl == null ? locks.counters() : locks.counters().withTtl(ttl);
        for (LockName name : waiter.names()) {
            Lock own = locks.find(name);
            if (own == null) {
                counters = counters.next(tokenTime);
                locks = locks.with(new Lock(name, waiter.holder(), counters.lastToken(), state.now(), expiresAt));
            } else if (expiresAt != null) {
                locks = locks.with(own.renewedUntil(expiresAt));
            }
        }
        return state.withLocks(locks.with(counters));
    }
}
