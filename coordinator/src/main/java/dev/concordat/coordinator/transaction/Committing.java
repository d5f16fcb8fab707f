package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.Decision;

/**
 * A transaction whose decision is commit, with at least one branch that has not acknowledged it. It is retained however
 * long that takes (R7).
 */
public record Committing(Header header, LogTime decidedAt, Branches branches, Timeline timeline)
        implements Undelivered {

    public Committing {
        if (!branches.allVotedToCommit()) {
            throw new IllegalArgumentException("I3: a commit needs a vote of every branch, and no refusal (R3)");
        }
        if (!branches.anyOpen()) {
            throw new IllegalArgumentException("I5: a committing transaction has a branch that has not ended");
        }
    }

    static Decided decide(Header header, Branches branches, Timeline before, LogTime now) {
        Timeline timeline = before.plus(now, TransactionEvent.Kind.COMMIT_DECIDED, null);
        if (branches.anyOpen()) {
            return new Committing(header, now, branches, timeline);
        }
        return new Committed(header, now, now, branches, timeline.plus(now, TransactionEvent.Kind.COMPLETED, null));
    }

    @Override
    public Status status() {
        return Status.COMMITTING;
    }

    @Override
    public Decision decision() {
        return Decision.COMMIT;
    }

    /** Returns the transaction as it will be once every branch's acknowledgement is in the log. */
    public Decided withAllAcknowledged(LogTime now) {
        return with(
                branches.map(branch -> branch.isOpen() ? branch.acknowledged(Decision.COMMIT, now) : branch),
                timeline,
                now);
    }

    @Override
    public Decided with(Branches changed, Timeline newTimeline, LogTime now) {
        if (changed.anyOpen()) {
            return new Committing(header, decidedAt, changed, newTimeline);
        }
        return new Committed(
                header, decidedAt, now, changed, newTimeline.plus(now, TransactionEvent.Kind.COMPLETED, null));
    }
}
