package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.Limits;
import java.util.List;

/** Begins transactions and adds branches to them. */
final class EnlistmentRules {

    private EnlistmentRules() {}

    static Transition begin(CoordinatorState state, Command.Begin command) {
        GlobalTransaction existing = state.find(command.id());
        if (GlobalTransaction.isOwnedByOther(existing, command.owner())) {
            return state.rejected(new Rejection.NotOwner(command.id()));
        }
        if (existing instanceof Decided decided) {
            return state.rejected(new Rejection.AlreadyDecided(decided));
        }
        if (existing != null) {
            return command.saga() && !existing.isSaga()
                    ? state.rejected(new Rejection.NotASaga(command.id()))
                    : state.unchanged(existing);
        }
        Rejection refusal = state.refusalOfUnknown(command.id());
        if (refusal != null) {
            return state.rejected(refusal);
        }
        LogTime latest = state.now().plus(state.policy().maxLifetime());
        LogTime requested = state.now().plus(command.timeout());
        TransactionKind sagaKind = latest.isBefore(requested) ? TransactionKind.LONG_SAGA : TransactionKind.SAGA;
        Header header = command.saga()
                ? new Header(command.id(), command.name(), requested, command.owner(), null, sagaKind, 0)
                : new Header(command.id(), command.name(), LogTime.min(latest, requested), command.owner());
        Active begun = Active.begin(
                header.withLabel(command.label()).withOrigin(command.origin()), command.ticketHash(), state.now());
        return state.stored(
                command.heartbeat() == null ? begun : begun.with(begun.turn().with(command.heartbeat(), null)),
                List.of());
    }

    static Transition enlist(CoordinatorState state, Command.Enlist command) {
        GlobalTransaction existing = state.find(command.id());
        if (GlobalTransaction.isOwnedByOther(existing, command.owner())) {
            return state.rejected(new Rejection.NotOwner(command.id()));
        }
        return switch (existing) {
            case null -> state.rejectedAsUnknown(command.id());
            case Decided decided -> state.rejected(new Rejection.AlreadyDecided(decided));
            case Active active ->
                active.isSaga() && active.isExpired(state.now())
                        ? abortOverdue(state, active)
                        : enlist(state, active, command.branch());
        };
    }

    /** Aborts the saga and rejects the enlistment, so that no step starts only to be cancelled. */
    private static Transition abortOverdue(CoordinatorState state, Active saga) {
        Decided aborted = saga.abort(AbortReason.DEADLINE_PASSED, null, saga.branches(), state.now());
        Transition stored = DecisionRules.storeDecision(state, aborted);
        return new Transition(
                stored.state(), new Reply.Rejected(new Rejection.AlreadyDecided(aborted)), stored.effects());
    }

    private static Transition enlist(CoordinatorState state, Active active, BranchSpec branch) {
        if (TurnCancellation.isStale(active, branch.branch())) {
            return state.rejected(new Rejection.TurnCancelled(active.id()));
        }
        boolean changesTurn = active.storedTurn() != null
                && TurnMarkers.isMarker(branch.branch())
                && active.branches().find(branch.branch()) == null;
        return changesTurn ? TurnMarkers.enlist(state, active, branch) : add(state, active, List.of(branch));
    }

    /** Stores the transaction, which may have a new turn, with the added branches and votes. A rejection stores neither. */
    static Transition add(CoordinatorState state, Active active, List<BranchSpec> branches) {
        return switch (active.branches().merge(branches)) {
            case Branches.Merge.Conflict conflict ->
                state.rejected(new Rejection.BranchConflict(active.id(), conflict.branch()));
            case Branches.Merge.Merged merged -> {
                Active changed = active.with(merged.branches(), state.now());
                if (changed.equals(state.find(active.id()))) {
                    yield state.unchanged(active);
                }
                if (merged.branches().all().size() > Limits.MAX_BRANCHES) {
                    yield state.rejected(new Rejection.TooManyBranches(active.id()));
                }
                Rejection refusal = active.refusalOf(merged.branches(), state);
                yield refusal != null ? state.rejected(refusal) : state.stored(limitTurn(state, changed), List.of());
            }
        };
    }

    /** Lets the turn of a long saga expire within {@code max-lifetime} once it has a prepared branch (R22). */
    private static Active limitTurn(CoordinatorState state, Active saga) {
        if (!saga.hasBranchesOfOneTurn()) {
            return saga;
        }
        Turn turn = saga.turn();
        LogTime latest = turn.since().plus(state.policy().maxLifetime());
        LogTime expiry = turn.expiresAt();
        return saga.with(turn.withTimes(turn.since(), expiry == null ? latest : LogTime.min(expiry, latest)));
    }
}
