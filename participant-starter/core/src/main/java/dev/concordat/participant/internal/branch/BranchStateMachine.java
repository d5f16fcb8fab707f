package dev.concordat.participant.internal.branch;

import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.branch.BranchAction.Result;
import dev.concordat.participant.internal.branch.BranchEvidence.Absent;
import dev.concordat.participant.internal.branch.BranchEvidence.Fenced;
import dev.concordat.participant.internal.branch.BranchEvidence.Foreign;
import dev.concordat.participant.internal.branch.BranchEvidence.Prepared;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;

/**
 * Derives the next action from an order and the evidence in the database. An outcome is never inferred from "not found"
 * (R6). Every action other than a result changes the evidence, so the sequence ends after at most three actions.
 */
final class BranchStateMachine {

    private BranchStateMachine() {}

    /** Returns the next action. */
    public static BranchAction next(Order order, BranchEvidence evidence) {
        if (evidence instanceof Foreign foreign) {
            return new BranchAction.Retry(describeForeignOwner(foreign));
        }
        return switch (order) {
            case PREPARE -> onPrepare(evidence);
            case COMMIT -> onCommit(evidence);
            case ABORT -> onAbort(evidence);
        };
    }

    /** Explains a foreign prepared transaction. It exists, so the branch is neither lost nor done, for any order. */
    private static String describeForeignOwner(Foreign foreign) {
        return "prepared, owner " + foreign.owner() + ", this service is " + foreign.currentRole() + ": GRANT "
                + foreign.owner() + " TO " + foreign.currentRole() + ", or connect as " + foreign.owner();
    }

    private static BranchAction onPrepare(BranchEvidence evidence) {
        if (evidence instanceof Prepared) {
            return Result.vote(Vote.PREPARED, null);
        }
        if (evidence instanceof Fenced fenced) {
            return switch (fenced.kind()) {
                case WORK -> Result.vote(Vote.PREPARED, "committed already");
                case TOMBSTONE -> Result.vote(Vote.REFUSED, "aborted here");
            };
        }
        // A branch that is not prepared when its vote is requested must never prepare: late work would become a
        // prepared orphan (S11).
        return new BranchAction.WriteTombstone();
    }

    private static BranchAction onCommit(BranchEvidence evidence) {
        if (evidence instanceof Prepared) {
            return new BranchAction.CommitPrepared();
        }
        if (evidence instanceof Fenced fenced) {
            return switch (fenced.kind()) {
                case WORK -> Result.commit(CommitResult.DONE, null);
                case TOMBSTONE -> Result.commit(CommitResult.HAZARD, "this branch was aborted at the participant");
            };
        }
        return Result.commit(
                CommitResult.HAZARD,
                "the participant has neither a prepared transaction nor a fence row for this branch");
    }

    private static BranchAction onAbort(BranchEvidence evidence) {
        if (evidence instanceof Prepared) {
            return new BranchAction.RollBackPrepared();
        }
        if (evidence instanceof Fenced fenced) {
            return switch (fenced.kind()) {
                case WORK ->
                    Result.abort(
                            AbortResult.RETRY,
                            "this branch is committed at the participant and cannot be aborted; an operator must check it");
                case TOMBSTONE -> Result.abort(AbortResult.DONE, null);
            };
        }
        if (evidence instanceof Absent) {
            return new BranchAction.WriteTombstone();
        }
        throw new IllegalStateException("unknown evidence " + evidence);
    }
}
