package dev.concordat.participant.internal.initiator;

import dev.concordat.participant.internal.branch.AbortCause;
import dev.concordat.participant.internal.branch.Conclusion;
import dev.concordat.participant.internal.request.CommitReply;
import dev.concordat.protocol.BranchRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How an initiator ends its transaction: what it asks the coordinators for, and what it may tell its caller. Only a
 * decision, or the certainty that nobody else has the list and nothing was decided, is told as such; everything else is
 * unknown (S23). Pure; what came of a step goes in, the next step comes out.
 */
public final class CompletionPlan {

    private CompletionPlan() {}

    /** What is to be done next. */
    public sealed interface Step {

        /** Ask for a commit, then {@link CompletionPlan#afterCommit}. */
        record Commit(List<BranchRequest> branches) implements Step {}

        /** Ask for an abort, then {@link CompletionPlan#afterAbort}. */
        record Abort(Conclusion.Abort abort) implements Step {}

        /** Over as if completed, but what failed calls may have prepared is told of an abort, as far as that goes. */
        record CleanUp(Conclusion.Abort abort) implements Step {}

        /** Over: everything is committed, or there was nothing to commit. */
        record Completed() implements Step {}

        /** Over: nothing is committed, and nothing will be. */
        record Aborted(String reason, @Nullable String detail) implements Step {}

        /** Over: it may be committed or not. */
        record Unknown(String detail) implements Step {}
    }

    /** The first step. */
    public static Step of(Conclusion conclusion) {
        if (conclusion instanceof Conclusion.Commit commit) {
            return new Step.Commit(commit.branches());
        }
        if (conclusion instanceof Conclusion.Abort abort) {
            return abortOrNot(abort);
        }
        if (conclusion instanceof Conclusion.Nothing nothing) {
            return nothing.leftOut().isEmpty() && !nothing.unnamed()
                    ? new Step.Completed()
                    : cleanUp(nothing.leftOut());
        }
        throw new IllegalArgumentException("no such conclusion: " + conclusion);
    }

    private static Step cleanUp(List<BranchRequest> leftOut) {
        AbortCause cause = new AbortCause("nothing-to-commit", "only failed calls have prepared branches");
        return new Step.CleanUp(new Conclusion.Abort(cause, leftOut, true));
    }

    /** Where nothing can be prepared there is nobody to tell and nothing that could be committed. */
    private static Step abortOrNot(Conclusion.Abort abort) {
        return abort.mustBeTold() ? new Step.Abort(abort) : aborted(abort.cause());
    }

    /** What the coordinators say of the commit. */
    public static Step afterCommit(List<BranchRequest> branches, CommitReply reply) {
        if (reply instanceof CommitReply.Committed) {
            return new Step.Completed();
        }
        if (reply instanceof CommitReply.Aborted aborted) {
            return new Step.Aborted(aborted.reason(), null);
        }
        if (reply instanceof CommitReply.NothingDecided nothing) {
            // Nobody else has the list, and we will not ask again: it cannot be committed any more.
            AbortCause cause = new AbortCause("coordinator-unavailable", nothing.detail());
            return new Step.Abort(new Conclusion.Abort(cause, branches, true));
        }
        if (reply instanceof CommitReply.Unknown unknown) {
            return new Step.Unknown(String.valueOf(unknown.detail()));
        }
        throw new IllegalArgumentException("no such reply: " + reply);
    }

    /** What the coordinators say of the abort. Whatever it is but a commit, nobody asks for a commit any more. */
    public static Step afterAbort(Conclusion.Abort abort, CommitReply reply) {
        return reply instanceof CommitReply.Committed
                ? new Step.Unknown("a coordinator reports it as committed")
                : aborted(abort.cause());
    }

    private static Step aborted(AbortCause cause) {
        return new Step.Aborted(cause.reason(), cause.detail());
    }
}
