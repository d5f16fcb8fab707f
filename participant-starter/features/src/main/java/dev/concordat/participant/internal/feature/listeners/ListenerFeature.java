package dev.concordat.participant.internal.feature.listeners;

import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.branch.LocalBranches;
import dev.concordat.participant.internal.transaction.branch.OnePhaseOutcome;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.participant.internal.transaction.context.RegisteredThreadLocals;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import dev.concordat.participant.internal.transaction.context.ScopeExtension;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.participant.internal.transaction.initiator.BackgroundAborts;
import dev.concordat.participant.internal.transaction.initiator.Completion;
import dev.concordat.participant.internal.transaction.initiator.CompletionPlan;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.internal.OutcomeMarker;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a scope its {@link ScopeCallbacks} if its rules ask for that, and has them run after the outcome (ADR 91). */
public final class ListenerFeature implements TransactionFeature {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerFeature.class);

    private final AwaitedOutcomes outcomes;
    private final RegisteredThreadLocals threadLocals;
    private final Clusters clusters;
    private final CallbackAdmission admission;

    public ListenerFeature(
            AwaitedOutcomes outcomes,
            RegisteredThreadLocals threadLocals,
            Clusters clusters,
            CallbackAdmission admission) {
        this.admission = admission;
        this.clusters = clusters;
        this.outcomes = outcomes;
        this.threadLocals = threadLocals;
    }

    @Override
    public boolean appliesTo(GlobalTransactionOptions options, CallPlan plan) {
        return true;
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T begin(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> work, Next next) throws E {
        BranchScope scope = next.scope();
        if (!scope.rules().listenersFollowOutcome()) {
            return next.proceed(scope, work);
        }
        ScopeCallbacks callbacks = createCallbacks(scope);
        scope.extend(callbacks);
        scope.extend(new InitiatorEnd(scope, callbacks, clusters));
        try {
            return next.proceed(scope, transaction -> {
                T result = work.execute(transaction);
                // Here, the caller gets a listener's own exception.
                callbacks.runBeforeCommit();
                return result;
            });
        } finally {
            if (callbacks.close()) {
                afterInitiator(scope, callbacks);
            }
        }
    }

    private ScopeCallbacks createCallbacks(BranchScope scope) {
        return new ScopeCallbacks(scope, threadLocals, () -> admission.requireRoom(scope));
    }

    private void afterInitiator(BranchScope scope, ScopeCallbacks callbacks) {
        OnePhaseOutcome onePhase = OnePhaseCommit.of(scope)
                .flatMap(OnePhaseCommit::result)
                .map(OnePhaseCommit.Result::outcome)
                .orElse(null);
        if (onePhase == OnePhaseOutcome.UNKNOWN) {
            callbacks.evict();
            callbacks.runOnThread();
            return;
        }
        if (onePhase != null) {
            scope.completion().recordDecision(onePhase == OnePhaseOutcome.COMMITTED);
        }
        outcomes.runOrAwait(scope, callbacks);
    }

    @Override
    public void receive(TransactionHeader header, BranchScope scope) {
        if (scope.rules().listenersFollowOutcome()) {
            ScopeCallbacks callbacks = createCallbacks(scope);
            scope.extend(callbacks);
            scope.extend(new CallEnd(scope, callbacks));
        }
    }

    /** A failure has made the transaction rollback-only, and no caller can receive it any more. */
    private static void runBeforeCommit(BranchScope scope, ScopeCallbacks callbacks) {
        try {
            callbacks.runBeforeCommit();
        } catch (RuntimeException | Error e) {
            LOG.warn(
                    "A BEFORE_COMMIT listener failed, so the transaction aborts, transaction={}",
                    scope.transaction(),
                    e);
        }
    }

    private record InitiatorEnd(BranchScope scope, ScopeCallbacks callbacks, Clusters clusters) implements Completion {

        @Override
        public void afterWork() {
            // Tasks have published these events, or a method whose exception does not abort.
            runBeforeCommit(scope, callbacks);
        }

        @Override
        public Optional<CompletionPlan.Step> firstStep(CompletionIntent intent, BackgroundAborts aborts) {
            return intent instanceof CompletionIntent.Commit commit
                    ? RecordedCommit.ensure(scope, commit.branches(), clusters)
                            .map(cause -> new CompletionPlan.Step.Abort(
                                    new CompletionIntent.Abort(cause, commit.branches(), true)))
                    : Optional.empty();
        }
    }

    /** Chooses the branch whose outcome is that of the call, and then waits for it. */
    private final class CallEnd implements ScopeExtension {

        private final BranchScope scope;
        private final ScopeCallbacks callbacks;
        private volatile AwaitedScope.@Nullable Branch branch;

        CallEnd(BranchScope scope, ScopeCallbacks callbacks) {
            this.scope = scope;
            this.callbacks = callbacks;
        }

        @Override
        public void afterHandler() {
            runBeforeCommit(scope, callbacks);
        }

        @Override
        public void beforeSuccessResponse() {
            runBeforeCommit(scope, callbacks);
            if (callbacks.close()) {
                chooseBranch();
            }
        }

        private synchronized void chooseBranch() {
            if (branch != null || scope.branches().rollbackCause().isPresent()) {
                return;
            }
            LocalBranches local = scope.branches().local();
            BranchId held =
                    local.firstHeld(scope.enlistments().writableBranches()).orElse(null);
            // A held branch cannot stand for the call: a repeat at another instance begins one with the same id.
            Optional<BranchId> existing = held == null
                    ? local.prepared().stream().findFirst()
                    : outcomes.findMarker(scope.transaction(), held);
            String tag = OutcomeMarker.tag(ThreadLocalRandom.current().nextLong());
            try {
                // The initiator waits for an instance's listeners through a marker, so one call needs it in any case.
                BranchId marker =
                        existing.isPresent() && outcomes.hasMarker(scope.transaction()) ? null : local.addMarker(tag);
                branch =
                        new AwaitedScope.Branch(existing.orElseGet(() -> Objects.requireNonNull(marker)), held, marker);
            } catch (IllegalStateException refused) {
                scope.branches()
                        .setRollbackOnly(
                                AbortCode.BRANCH_REFUSED,
                                "its listeners cannot wait for the outcome: " + refused.getMessage());
            }
        }

        /** Once the held branch is free, another call could otherwise share the marker of an undone one. */
        @Override
        public void beforeFailureResponse() {
            outcomes.rollBackNestedCalls(scope);
        }

        @Override
        public void afterResponse(boolean mayCommit) {
            if (!mayCommit) {
                outcomes.rollBackNestedCalls(scope);
                scope.completion().recordDecision(false);
            }
            if (callbacks.close()) {
                outcomes.await(scope, callbacks, branch);
            }
        }
    }
}
