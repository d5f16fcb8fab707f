package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.protocol.BranchRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides how an initiator completes its transaction: which request it sends to the coordinators, and which outcome it
 * reports to its caller. An outcome is reported as definite only if it was decided, or if it is certain that nothing
 * was decided and no other process has the branch list. Every other outcome is unknown (rule S23). The plan is
 * pure: it takes the result of a step and returns the next step.
 */
public final class CompletionPlan {

    private CompletionPlan() {}

    /** The next action of the initiator. */
    public sealed interface Step {

        /** Request the commit, then call {@link CompletionPlan#afterCommit}. */
        record Commit(List<BranchRequest> branches) implements Step {}

        /** Request the abort, then call {@link CompletionPlan#afterAbort}. */
        record Abort(CompletionIntent.Abort abort) implements Step {}

        /** Final: completed, but a best-effort abort is sent for branches that failed calls may have prepared. */
        record CleanUp(CompletionIntent.Abort abort) implements Step {}

        /** Final: everything is committed, or there was nothing to commit. */
        record Completed() implements Step {}

        /** Final: nothing is committed, and nothing will be. */
        record Aborted(String reason, @Nullable String detail) implements Step {}

        /** Final: the transaction may or may not be committed. */
        record Unknown(String detail) implements Step {}
    }

    /** Returns the first step. */
    public static Step of(CompletionIntent intent) {
        if (intent instanceof CompletionIntent.Commit commit) {
            return new Step.Commit(commit.branches());
        }
        if (intent instanceof CompletionIntent.Abort abort) {
            return abortIfNeeded(abort);
        }
        if (intent instanceof CompletionIntent.NothingToCommit nothingToCommit) {
            return nothingToCommit.leftOut().isEmpty() && !nothingToCommit.hasUnknownBranches()
                    ? new Step.Completed()
                    : cleanUp(nothingToCommit.leftOut());
        }
        throw new IllegalArgumentException("no such conclusion: " + intent);
    }

    private static Step cleanUp(List<BranchRequest> leftOut) {
        String text = "only failed calls have prepared branches";
        AbortCause cause = new AbortCause("nothing-to-commit", text, text);
        return new Step.CleanUp(new CompletionIntent.Abort(cause, leftOut, true));
    }

    /** If no branch can be prepared, nothing could commit and no abort request is needed. */
    private static Step abortIfNeeded(CompletionIntent.Abort abort) {
        return abort.requestRequired() ? new Step.Abort(abort) : aborted(abort.cause());
    }

    /** Returns the step that follows the coordinators' reply to a commit request. */
    public static Step afterCommit(List<BranchRequest> branches, CommitReply reply) {
        if (reply instanceof CommitReply.Committed) {
            return new Step.Completed();
        }
        if (reply instanceof CommitReply.Aborted aborted) {
            return new Step.Aborted(aborted.reason(), aborted.detail());
        }
        if (reply instanceof CommitReply.NothingDecided nothing) {
            // No other process has the branch list and the commit is not resent, so the transaction can no longer
            // commit.
            AbortCause cause = new AbortCause(nothing.reason(), nothing.detail());
            return new Step.Abort(new CompletionIntent.Abort(cause, branches, true));
        }
        if (reply instanceof CommitReply.Unknown unknown) {
            return new Step.Unknown(String.valueOf(unknown.detail()));
        }
        throw new IllegalArgumentException("no such reply: " + reply);
    }

    /**
     * Returns the step that follows the coordinators' reply to an abort request. Every reply except committed means
     * aborted, because no commit will be requested any more.
     */
    public static Step afterAbort(CompletionIntent.Abort abort, CommitReply reply) {
        return reply instanceof CommitReply.Committed
                ? new Step.Unknown("a coordinator reports it as committed")
                : aborted(abort.cause());
    }

    private static Step aborted(AbortCause cause) {
        return new Step.Aborted(cause.reason(), cause.detail());
    }
}
