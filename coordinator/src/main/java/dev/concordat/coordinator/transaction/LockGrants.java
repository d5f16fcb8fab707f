package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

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
        return releaseAndGrant(
                state,
                locks.held().byExpiry().upTo(state.now()),
                locks.queue().byDeadline().upTo(state.now()));
    }

    /** Updates the locks of the transactions that a command has decided, finished or forgotten. */
    static Transition updateLocks(Command command, Transition applied) {
        CoordinatorState state = applied.state();
        if (state.locks().isIdle()) {
            return applied;
        }
        if (command instanceof Command.OfTransaction changed) {
            state = updateLocks(state, changed.id());
        }
        for (Effect effect : applied.effects()) {
            if (effect instanceof Effect.Forgotten forgotten) {
                state = updateLocks(state, forgotten.transaction());
            }
        }
        return new Transition(state, applied.reply(), applied.effects());
    }

    /**
     * A decided transaction stops waiting. It keeps its locks until it is finished, because its databases do not show
     * the outcome before that (R11).
     */
    static CoordinatorState updateLocks(CoordinatorState state, TransactionId id) {
        LockHolder holder = new LockHolder.Transaction(id);
        Set<LockName> held = state.locks().held().byHolder().get(holder);
        Set<LockWaiter> waiters = state.locks().queue().byHolder().get(holder);
        if (held.isEmpty() && waiters.isEmpty()) {
            return state;
        }
        return switch (state.find(id)) {
            case null -> releaseAndGrant(state, held, waiters);
            case Finished finished -> releaseAndGrant(state, held, waiters);
            case Undelivered undelivered -> releaseAndGrant(RetentionRules.keepIfHolder(state, id), List.of(), waiters);
            case Active active -> state;
        };
    }

    /** Releases the locks and removes the waiters, and then grants every request that this unblocks. */
    static CoordinatorState releaseAndGrant(
            CoordinatorState state, Collection<LockName> released, Collection<LockWaiter> removedWaiters) {
        if (released.isEmpty() && removedWaiters.isEmpty()) {
            return state;
        }
        LockTable locks = state.locks();
        LockQueue queue = locks.queue();
        List<LockName> advanced = new ArrayList<>();
        for (LockName name : released) {
            locks = locks.without(name);
        }
        for (LockWaiter waiter : removedWaiters) {
            locks = locks.without(waiter);
            waiter.names().stream()
                    .filter(name -> waiter.equals(queue.first(name)))
                    .forEach(advanced::add);
        }
        return new GrantRound(state.withLocks(locks)).grantWaiters(released, advanced);
    }
}
