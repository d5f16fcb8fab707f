package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.TraceParent;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that has begun and is not decided yet. Its header always has a deadline.
 *
 * @param storedTurn null until a command has suspended or resumed the saga
 */
public record Active(
        Header header,
        Branches branches,
        Timeline timeline,
        @Nullable Turn storedTurn) implements GlobalTransaction {

    public Active {
        if (header.deadline() == null) {
            throw new IllegalArgumentException("I8: an active transaction has a deadline (R5)");
        }
    }

    static Active begin(Header header, LogTime now) {
        return new Active(
                header, Branches.NONE, Timeline.EMPTY.plus(now, TransactionEvent.Kind.BEGUN, header.name()), null);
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

    Active with(Turn turn) {
        return new Active(header, branches, timeline, turn);
    }

    /** Returns a copy with the changed turn, and records the change in the timeline. */
    Active withEvent(Turn turn, TransactionEvent.Kind kind) {
        return new Active(header, branches, timeline.plus(turn.since(), kind, null), turn);
    }

    boolean isExpired(LogTime now) {
        return !now.isBefore(deadline());
    }

    /** Returns why this kind of transaction cannot have these branches, or null if it can. */
    @Nullable
    Rejection refusalOf(Branches merged) {
        for (Branch branch : merged.all()) {
            if (!header.kind().allows(branch)) {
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
        return new Active(header, merged, newTimeline, storedTurn);
    }

    /** Returns a copy that records the trace of the deciding request, if there is one. */
    Active withTrace(@Nullable TraceParent trace) {
        return trace == null ? this : new Active(header.withTrace(trace), branches, timeline, storedTurn);
    }

    Decided abort(AbortReason reason, @Nullable String text, Branches merged, LogTime now) {
        return Aborting.decide(header, reason, text, merged, timeline, now);
    }

    Decided commit(Branches merged, LogTime now) {
        return Committing.decide(header, merged, timeline, now);
    }
}
