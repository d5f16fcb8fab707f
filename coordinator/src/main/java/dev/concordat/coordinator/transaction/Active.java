package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.internal.Origin;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that has begun and is not decided yet. Its header always has a deadline.
 *
 * @param storedTurn null until a command has suspended or resumed the saga
 * @param calls null unless the begin has returned a ticket
 */
public record Active(
        Header header,
        Branches branches,
        Timeline timeline,
        @Nullable Turn storedTurn,
        @Nullable ReportedCalls calls) implements GlobalTransaction {

    public Active {
        if (header.deadline() == null) {
            throw new IllegalArgumentException("I8: an active transaction has a deadline (R5)");
        }
    }

    /** Creates a transaction without a ticket. */
    public Active(Header header, Branches branches, Timeline timeline, @Nullable Turn storedTurn) {
        this(header, branches, timeline, storedTurn, null);
    }

    static Active begin(Header header, @Nullable String ticketHash, LogTime now) {
        return new Active(
                header,
                Branches.NONE,
                Timeline.EMPTY.plus(now, TransactionEvent.Kind.BEGUN, header.name()),
                null,
                ticketHash == null ? null : ReportedCalls.none(ticketHash));
    }

    @Override
    public Status status() {
        return Status.ACTIVE;
    }

    /** Returns the time from which the transaction can only abort. */
    public LogTime deadline() {
        LogTime deadline = header.deadline();
        if (deadline == null) {
            throw new IllegalStateException("I8: an active transaction has a deadline");
        }
        return deadline;
    }

    /** Returns the current or latest turn of this saga. */
    public Turn turn() {
        return storedTurn == null ? TurnMarkers.turnOf(this) : storedTurn;
    }

    /** Returns since when this saga is suspended; null while a request runs in it, and for other transactions. */
    public @Nullable LogTime suspendedAt() {
        return isSaga() && turn().suspended() ? turn().since() : null;
    }

    Active with(Turn turn) {
        return new Active(header, branches, timeline, turn, calls);
    }

    /** Returns a copy with the changed turn, and records the change in the timeline. */
    Active withEvent(Turn turn, TransactionEvent.Kind kind) {
        return new Active(header, branches, timeline.plus(turn.since(), kind, null), turn, calls);
    }

    boolean isExpired(LogTime now) {
        return !now.isBefore(deadline());
    }

    /** Returns when the saga or its turn must end. The turn of a long saga must if it has prepared branches. */
    LogTime dueAt() {
        LogTime turnExpiry = storedTurn != null && hasBranchesOfOneTurn() ? storedTurn.expiresAt() : null;
        return turnExpiry == null ? deadline() : LogTime.min(deadline(), turnExpiry);
    }

    /** Whether this is a long saga with branches that it cannot keep beyond the turn. */
    boolean hasBranchesOfOneTurn() {
        return header.kind() == TransactionKind.LONG_SAGA
                && branches.anyMatch(branch -> !header.kind().allows(branch));
    }

    /** Whether a long saga can still commit a prepared branch with this id: only in its own turn, and within that turn's limits (R22). */
    boolean admitsPrepared(BranchId branch, CoordinatorState state) {
        Turn turn = turn();
        return state.nodes().canCancelTurns()
                && turn.isRunning()
                && turn.owns(branch)
                && !turn.isExpired(state.now())
                && !state.isTooOld(turn.since());
    }

    /** Returns the branches of the cancelled turn as an abort of their own; null unless one of them is open. */
    public @Nullable Aborting cancellation() {
        Turn turn = storedTurn;
        if (turn == null || !turn.isCancelled()) {
            return null;
        }
        Branches own = new Branches(branches.filter(branch -> turn.owns(branch.id())));
        return own.anyOpen() ? new Aborting(header, AbortReason.REQUESTED, turn.since(), own, timeline) : null;
    }

    Active with(Branches changed, Timeline newTimeline) {
        return new Active(header, changed, newTimeline, storedTurn, calls);
    }

    /** Returns why this kind of transaction cannot have these branches, or null if it can. */
    @Nullable
    Rejection refusalOf(Branches merged, CoordinatorState state) {
        for (Branch branch : merged.all()) {
            if (!header.kind().allows(branch) && !(isSaga() && admitsPrepared(branch.id(), state))) {
                return isSaga() ? new Rejection.OnlySteps(id(), branch.id()) : new Rejection.NotASaga(id());
            }
        }
        return null;
    }

    /** Returns a copy with the added branches and votes, each recorded in the timeline. */
    Active with(Branches merged, LogTime now) {
        Timeline newTimeline = timeline;
        for (Branch branch : merged.all()) {
            Branch before = branches.find(branch.id());
            if (before == null) {
                newTimeline = newTimeline.plus(
                        now, TransactionEvent.Kind.BRANCH_ENLISTED, branch.id().value());
            } else if (!before.equals(branch)) {
                newTimeline = newTimeline.plus(
                        now, TransactionEvent.Kind.BRANCH_VOTED, branch.id().value());
            }
        }
        return new Active(header, merged, newTimeline, storedTurn, calls);
    }

    /** Returns a copy that counts the call and its receipts. The transaction must have a ticket. */
    Active withCall(Command.ReportCall report, LogTime now) {
        String detail = report.call() + " to " + report.participant();
        return new Active(
                header,
                branches,
                timeline.plus(now, TransactionEvent.Kind.CALL_REPORTED, detail),
                storedTurn,
                Objects.requireNonNull(calls).plus(report));
    }

    int callCount() {
        return calls == null ? 0 : calls.ids().size();
    }

    Active with(Header changed) {
        return new Active(changed, branches, timeline, storedTurn, calls);
    }

    /** Returns a copy that records the trace of the deciding request, if there is one. */
    Active withTrace(@Nullable TraceParent trace) {
        return trace == null ? this : with(header.withTrace(trace));
    }

    /** Adds the origin of the deciding request, except to a saga, which another service may have resumed. */
    Active withOrigin(@Nullable Origin origin) {
        return origin == null || isSaga() ? this : with(header.withOrigin(origin));
    }

    Active withAbort(@Nullable OperatorAbort abort, Branches merged) {
        return abort == null
                ? this
                : with(header.withAbort(
                        abort, merged.all().stream().map(Branch::spec).toList()));
    }

    Decided abort(AbortReason reason, @Nullable String text, Branches merged, LogTime now) {
        return Aborting.decide(header, reason, text, merged, timeline, now);
    }

    Decided commit(Branches merged, LogTime now) {
        return Committing.decide(header.withCalls(callCount()), merged, timeline, now);
    }
}
