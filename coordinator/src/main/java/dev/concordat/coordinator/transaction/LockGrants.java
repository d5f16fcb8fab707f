package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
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
        Set<LockName> held = state.locks().held().byTransaction().get(id);
        Set<LockWaiter> waiters = state.locks().queue().byTransaction().get(id);
        if (held.isEmpty() && waiters.isEmpty()) {
            return state;
        }
        return switch (state.find(id)) {
            case null -> end(state, held, waiters);
            case Finished finished -> end(state, held, waiters);
            case Undelivered undelivered -> end(state, List.of(), waiters);
            case Active active -> state;
        };
    }

    /** Releases the locks and removes the waiters, and then grants every request that this unblocks. */
    static CoordinatorState end(CoordinatorState state, Collection<LockName> released, Collection<LockWaiter> gone) {
        HeldLocks held = state.locks().held();
        LockQueue queue = state.locks().queue();
        List<LockName> affected = new ArrayList<>(released);
        for (LockName name : released) {
            held = held.without(name);
        }
        for (LockWaiter waiter : gone) {
            queue = queue.without(waiter);
            affected.addAll(waiter.names());
        }
        return grantWaiters(state.withLocks(state.locks().with(held).with(queue)), affected);
    }

    /** Grants a new request unless it has to wait, and otherwise returns null. */
    static @Nullable CoordinatorState tryGrant(CoordinatorState state, LockWaiter request) {
        LockBlockers blockers = new LockBlockers(state.locks());
        if (request.names().stream().anyMatch(name -> state.locks().find(name) == null)) {
            state.locks().queue().around(request.names()).forEach(blockers::of);
        }
        return blockers.of(request).isEmpty() ? grantWaiters(grant(state, request), request.names()) : null;
    }

    private static CoordinatorState grantWaiters(CoordinatorState before, Collection<LockName> affected) {
        CoordinatorState state = before;
        SortedSet<LockWaiter> waiters = state.locks().queue().around(affected);
        for (LockWaiter next = firstGrantable(state, waiters); next != null; next = firstGrantable(state, waiters)) {
            waiters.remove(next);
            state = grant(state, next);
        }
        return state;
    }

    private static @Nullable LockWaiter firstGrantable(CoordinatorState state, SortedSet<LockWaiter> waiters) {
        LockBlockers blockers = new LockBlockers(state.locks());
        for (LockWaiter waiter : waiters) {
            if (blockers.of(waiter).isEmpty()) {
                return waiter;
            }
        }
        return null;
    }

    /** The ttl starts now, so that a long wait never yields a lock that has already expired. */
    private static CoordinatorState grant(CoordinatorState state, LockWaiter waiter) {
        LockTable locks = state.locks();
        Duration ttl = waiter.ttl();
        LogTime expiresAt = ttl == null ? null : state.now().plus(ttl);
        HeldLocks held = locks.held();
        LockCounters counters =
                ttl == null ? locks.counters() : locks.counters().withTtl(ttl);
        for (LockName name : waiter.names()) {
            Lock own = locks.find(name);
            if (own == null) {
                counters = counters.next(state.table().lostUntil());
                held = held.with(new Lock(name, waiter.holder(), counters.lastToken(), state.now(), expiresAt));
            } else if (expiresAt != null) {
                held = held.with(own.renewedUntil(expiresAt));
            }
        }
        return state.withLocks(new LockTable(held, locks.queue().without(waiter), counters, locks.recent()));
    }
}
