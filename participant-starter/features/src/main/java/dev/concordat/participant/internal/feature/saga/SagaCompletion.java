package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.TurnFailure;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.branch.ResourceTag;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.initiator.BackgroundAborts;
import dev.concordat.participant.internal.transaction.initiator.Completion;
import dev.concordat.participant.internal.transaction.initiator.CompletionPlan;
import dev.concordat.participant.internal.transaction.initiator.LeftOutLog;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.Vote;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Commits or suspends the saga that a scope has begun or resumed, or cancels its turn. */
final class SagaCompletion implements Completion {

    private final BranchScope scope;
    private final SagaContext saga;
    private final Suspensions suspensions;

    /** Null in the request that began it. */
    private final Suspensions.@Nullable Claim claim;

    private final TurnFailure onFailure;

    SagaCompletion(
            BranchScope scope,
            SagaContext saga,
            Suspensions suspensions,
            Suspensions.@Nullable Claim claim,
            TurnFailure onFailure) {
        this.onFailure = onFailure;
        this.scope = scope;
        this.saga = saga;
        this.suspensions = suspensions;
        this.claim = claim;
    }

    @Override
    public boolean mayHaveUnlistedBranches() {
        return true;
    }

    /** A saga is committed even without a branch, because earlier requests may have added steps. */
    @Override
    public Optional<CompletionPlan.Step> firstStep(CompletionIntent intent, BackgroundAborts aborts) {
        if (intent instanceof CompletionIntent.Abort abort) {
            return Optional.of(new CompletionPlan.Step.Abort(abort));
        }
        // Read-only branches would count against the limit together with the enlisted ones.
        List<BranchRequest> branches = intent instanceof CompletionIntent.Commit commit
                ? commit.branches().stream().filter(SagaCompletion::hasWork).toList()
                : List.of();
        if (saga.isSuspensionRequested()) {
            return Optional.of(suspend(branches, aborts));
        }
        LeftOutLog.write(
                scope,
                intent,
                claim == null ? List.of() : claim.earlier().listed(),
                claim != null && claim.earlier().hasLeftOut());
        return Optional.of(new CompletionPlan.Step.Commit(namingTheTurn(branches)));
    }

    /** Adds a read-only branch unless one has this turn's prefix, by which the coordinators reject the decision of a cancelled turn. */
    private List<BranchRequest> namingTheTurn(List<BranchRequest> branches) {
        if (claim == null || claim.earlier().count() >= Limits.MAX_BRANCHES) {
            return branches;
        }
        String prefix = claim.prefix().value() + ".";
        if (branches.stream().anyMatch(branch -> branch.branch().startsWith(prefix))) {
            return branches;
        }
        BranchRequest marker = new BranchRequest(
                prefix + ResourceTag.of("turn"),
                scope.branches().participant().value(),
                Vote.READ_ONLY.wireName(),
                null);
        return Stream.concat(branches.stream(), Stream.of(marker)).toList();
    }

    @Override
    public List<BranchRequest> listForAbort(List<BranchRequest> branches) {
        return namingTheTurn(branches);
    }

    /** The turn's heartbeats end with its method, so the coordinators cancel it if it is still running. */
    @Override
    public boolean isUndoneAlone() {
        return onFailure == TurnFailure.SUSPEND;
    }

    @Override
    public Optional<CompletionPlan.Step> undoAlone(CompletionIntent.Abort abort, String reason) {
        return claim != null && isUndoneAlone()
                ? Optional.of(CompletionPlan.afterAbort(
                        abort, suspensions.cancel(scope, claim, reason, namingTheTurn(abort.branches()))))
                : Optional.empty();
    }

    private static boolean hasWork(BranchRequest branch) {
        return !Vote.READ_ONLY.wireName().equals(branch.vote());
    }

    private CompletionPlan.Step suspend(List<BranchRequest> branches, BackgroundAborts aborts) {
        CommitReply failure = suspensions.suspend(scope, claim, branches).orElse(null);
        if (failure instanceof CommitReply.Unknown && !isUndoneAlone()) {
            aborts.add(
                    scope,
                    "outcome-unknown: the saga's suspension was not confirmed",
                    namingTheTurn(branches),
                    failure);
        }
        return failure == null ? new CompletionPlan.Step.Completed() : CompletionPlan.afterCommit(branches, failure);
    }

    /** A busy lock or an invalid argument must not undo the earlier requests, because this one can be retried. */
    @Override
    public OnFailure onFailure(Throwable thrown) {
        if (claim == null || !saga.isBeforeBody()) {
            return OnFailure.BY_ROLLBACK_RULES;
        }
        saga.requestSuspension();
        return suspendIfUnchanged(thrown) ? OnFailure.ALREADY_ENDED : OnFailure.COMPLETE;
    }

    /**
     * Suspends a resumed saga again, even if the scope is rollback-only. Returns false instead if the scope has added work to it.
     * Unless the coordinators have aborted the saga, the caller must see {@code cause}.
     */
    private boolean suspendIfUnchanged(Throwable cause) {
        scope.tasks().awaitAll();
        saga.afterWork();
        BranchRegistry registry = scope.branches();
        if ((registry.hasLeftOutBranches() && registry.globalAbortCause().isPresent())
                || registry.branchesToAbort().stream().anyMatch(SagaCompletion::hasWork)) {
            return false;
        }
        scope.enlistments().endAll(HeldEnlistment.Outcome.ABORTED);
        registry.seal();
        CommitReply failure = suspensions.suspend(scope, claim, List.of()).orElse(null);
        if (failure instanceof CommitReply.Aborted aborted) {
            throw new GlobalTransactionAbortedException(scope.transaction(), aborted.reason(), aborted.detail(), cause);
        }
        if (failure != null) {
            cause.addSuppressed(new UnknownOutcomeException(scope.transaction(), failure.toString(), null));
        }
        return true;
    }
}
