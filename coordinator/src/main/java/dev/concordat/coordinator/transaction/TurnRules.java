package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.CompletionLock;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Suspends and resumes sagas, and cancels their turns. Each command names its turn, so a late or repeated one cannot affect another (R17). */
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
                committed -> TurnCancellation.isFromCancelledTurn(state, committed, command.branches())
                        ? state.rejected(new Rejection.TurnCancelled(command.id()))
                        : DecisionRules.repeatCommit(state, committed, command.branches()));
    }

    static Transition cancel(CoordinatorState state, Command.CancelTurn command) {
        return inSaga(
                state,
                command.id(),
                command.owner(),
                saga -> cancel(state, saga, command),
                committed -> state.rejected(
                        TurnCancellation.isFromCancelledTurn(state, committed, command.branches())
                                ? new Rejection.TurnCancelled(command.id())
                                : new Rejection.AlreadyCommitted(committed)));
    }

    private static Transition cancel(CoordinatorState state, Active saga, Command.CancelTurn command) {
        Turn turn = saga.turn();
        if (turn.isRunning() && command.turn() == turn.number() && Objects.equals(command.claim(), turn.claim())) {
            return TurnCancellation.cancel(state, saga, command.reason(), command.text(), command.branches());
        }
        return command.turn() > 0 && command.turn() == turn.lastCancelled()
                ? state.unchanged(saga)
                : state.rejected(new Rejection.TurnConflict(saga.id(), turn));
    }

    /** Ends an expired turn. Only a request with heartbeats names its turn in a late commit, so any other ends with its saga. */
    static Transition expire(CoordinatorState state, Active saga) {
        return saga.turn().heartbeat() == null
                ? DecisionRules.abort(state, saga, AbortReason.REQUESTED, DIED, List.of())
                : TurnCancellation.cancel(state, saga, AbortReason.DEADLINE_PASSED, DIED, List.of());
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
        if ((command.turn() > 0 && command.turn() == turn.lastCancelled())
                || TurnCancellation.isFromCancelledTurn(state, saga, command.branches())) {
            return state.rejected(new Rejection.TurnCancelled(saga.id()));
        }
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
            Turn skipped = turn.next(command.claim(), turn.since(), null).suspendedAt(turn.since());
            return state.stored(TurnCancellation.withoutCancelledBranches(saga).with(skipped), List.of());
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
        if (turn.isRunning()
                && command.turn() == turn.number()
                && command.claim().equals(turn.claim())) {
            return state.unchanged(saga);
        }
        if (turn.suspended() && command.turn() == turn.number() + 1) {
            Long lastToken =
                    state.nodes().canCancelTurns() ? state.locks().counters().lastToken() : null;
            Turn next = turn.next(command.claim(), state.now(), state.now().plus(command.timeout()))
                    .with(command.heartbeat(), lastToken);
            return state.stored(
                    TurnCancellation.withoutCancelledBranches(saga).withEvent(next, TransactionEvent.Kind.RESUMED),
                    List.of());
        }
        if (!turn.isExpired(state.now())) {
            return state.rejected(new Rejection.TurnConflict(saga.id(), turn));
        }
        // No request may replace a dead one before its steps are cancelled, because it could rely on them.
        Transition ended = expire(state, saga);
        return ended.state().find(saga.id()) instanceof Active open
                ? new Transition(
                        ended.state(),
                        new Reply.Rejected(new Rejection.TurnConflict(saga.id(), open.turn())),
                        ended.effects())
                : ended;
    }
}
