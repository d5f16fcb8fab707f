package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.CompletionLock;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Suspends and resumes sagas. Each command names its turn, so a late or repeated one cannot affect another (R17). */
final class TurnRules {

    private static final String DIED = "the request that resumed the saga has died or exceeded its timeout";

    private TurnRules() {}

    static Transition suspend(CoordinatorState state, Command.Suspend command) {
        return inSaga(
                state,
                command.id(),
                command.owner(),
                saga -> suspend(state, saga, command),
                // A later request may have committed before this one was repeated.
                committed -> DecisionRules.repeatCommit(state, committed, command.branches()));
    }

    static Transition resume(CoordinatorState state, Command.Resume command) {
        return inSaga(
                state,
                command.id(),
                command.owner(),
                saga -> resume(state, saga, command),
                committed -> state.rejected(new Rejection.AlreadyDecided(committed)));
    }

    private static Transition inSaga(
            CoordinatorState state,
            TransactionId id,
            @Nullable String owner,
            Function<Active, Transition> ifActive,
            Function<Decided, Transition> ifCommitted) {
        GlobalTransaction existing = state.find(id);
        if (existing == null) {
            return state.rejectedAsUnknown(id);
        }
        if (GlobalTransaction.isOwnedByOther(existing, owner)) {
            return state.rejected(new Rejection.NotOwner(id));
        }
        if (!existing.isSaga()) {
            return state.rejected(new Rejection.NotASaga(id));
        }
        return switch (existing) {
            case Active saga ->
                saga.isExpired(state.now())
                        ? DecisionRules.expire(state, new Command.AbortIfExpired(id))
                        : ifActive.apply(saga);
            case Committing committing -> ifCommitted.apply(committing);
            case Committed committed -> ifCommitted.apply(committed);
            case Aborting aborting -> state.unchanged(aborting);
            case Aborted aborted -> state.unchanged(aborted);
        };
    }

    private static Transition suspend(CoordinatorState state, Active saga, Command.Suspend command) {
        Turn turn = saga.turn();
        if (command.turn() < turn.number() || (command.turn() == turn.number() && turn.suspended())) {
            return state.unchanged(saga);
        }
        if (command.turn() == turn.number() && Objects.equals(command.claim(), turn.claim())) {
            Active suspended = saga.withEvent(turn.suspendedAt(state.now()), TransactionEvent.Kind.SUSPENDED);
            return releaseCompletionLock(EnlistmentRules.add(state, suspended, command.branches()));
        }
        if (turn.suspended()
                && command.turn() == turn.number() + 1
                && command.branches().isEmpty()) {
            // The request has given up on its resume, which may still arrive. Skipping its turn makes that one fail.
            return state.stored(
                    saga.with(new Turn(command.turn(), command.claim(), true, turn.since(), null)), List.of());
        }
        return state.rejected(new Rejection.TurnConflict(saga.id(), turn));
    }

    /** Ends the deferred releases of timed locks, unless a prepared branch hides what was written under them (ADR 68). */
    private static Transition releaseCompletionLock(Transition suspended) {
        if (!(suspended.reply() instanceof Reply.Accepted accepted)
                || accepted.transaction().branches().anyMatch(branch -> branch.isOpen() && !branch.isStep())) {
            return suspended;
        }
        CoordinatorState state = suspended.state();
        LockHolder saga = new LockHolder.Transaction(accepted.transaction().id());
        List<LockName> released = state.locks().held().byHolder().get(saga).stream()
                .filter(name -> name.value().startsWith(CompletionLock.PREFIX))
                .toList();
        return new Transition(LockGrants.releaseAndGrant(state, released, List.of()), accepted, suspended.effects());
    }

    private static Transition resume(CoordinatorState state, Active saga, Command.Resume command) {
        Turn turn = saga.turn();
        if (!turn.suspended()
                && command.turn() == turn.number()
                && command.claim().equals(turn.claim())) {
            return state.unchanged(saga);
        }
        if (turn.suspended() && command.turn() == turn.number() + 1) {
            Turn next = turn.next(command.claim(), state.now(), state.now().plus(command.timeout()));
            return state.stored(saga.withEvent(next, TransactionEvent.Kind.RESUMED), List.of());
        }
        // No request may replace a dead one: it would see that one's steps, which a commit then cancels.
        return turn.isExpired(state.now())
                ? DecisionRules.storeDecision(
                        state, saga.abort(AbortReason.REQUESTED, DIED, saga.branches(), state.now()))
                : state.rejected(new Rejection.TurnConflict(saga.id(), turn));
    }
}
