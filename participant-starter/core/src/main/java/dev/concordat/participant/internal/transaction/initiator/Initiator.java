package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.context.ScopeExtension;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.AbortPrefix;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Begins global transactions, and completes each with one request that carries the branch list. Thread-safe. */
public final class Initiator {

    private static final Logger LOG = LoggerFactory.getLogger(Initiator.class);

    private static final int MAX_REASON_LENGTH = 500;
    private static final CommitReply NO_REPLY = new CommitReply.Unknown("the request failed with an exception");

    private final Clusters clusters;
    private final BackgroundAborts aborts;
    private final IncompleteCommits incompleteCommits;
    private final Supplier<OwnBranches> ownBranches;
    private final InitiatorSettings settings;
    private final AbortLog abortLog = new AbortLog();
    private final TransactionIds ids = new TransactionIds(Clock.systemUTC());

    public Initiator(
            Clusters clusters,
            InitiatorSettings settings,
            IncompleteCommits incompleteCommits,
            Supplier<OwnBranches> ownBranches) {
        this.ownBranches = ownBranches;
        this.clusters = clusters;
        this.incompleteCommits = incompleteCommits;
        this.settings = settings;
        this.aborts = new BackgroundAborts(clusters);
    }

    /** Begins a transaction without contacting the coordinators. */
    BranchScope begin(GlobalTransactionOptions options, CallPlan plan) {
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            throw new IllegalTransactionStateException(
                    "A global transaction cannot begin inside a local one, because it would not include"
                            + " the local transaction's work. Begin it outside, put both annotations on the same"
                            + " method, end the local transaction first, or use propagation = REQUIRES_NEW, which"
                            + " suspends the local transaction and commits independently of it. If a workflow engine, a"
                            + " scheduler or a listener retries the local transaction, also set an idempotencyKey and"
                            + " sharedIdempotencyKey = true, or each attempt commits again");
        }
        Duration timeout = Objects.requireNonNullElse(plan.timeout(), settings.timeout());
        BranchRegistry registry = BranchRegistry.ofInitiator(settings.participant(), options.tolerateLostCalls());
        TransactionId id = ids.next();
        LOG.debug("Global transaction begun, transaction={}, name={}", id, options.name());
        // The steps of a saga commit separately, so it cannot behave like one transaction.
        boolean single = !options.saga();
        PrepareMode prepare = switch (options.prepare()) {
            case DEFAULT -> single ? PrepareMode.ON_REQUEST : PrepareMode.ON_RETURN;
            case ON_RETURN -> PrepareMode.ON_RETURN;
            case ON_REQUEST -> PrepareMode.ON_REQUEST;
        };
        BranchScope scope = new BranchScope(
                id,
                registry,
                timeout,
                System::nanoTime,
                new TransactionRules(single, prepare),
                plan.needsDefaultCluster() ? clusters.defaultOwner() : clusters.choose(id));
        BranchScope.current().ifPresent(suspended -> scope.holders().inheritFromSuspended(suspended.holders()));
        return scope;
    }

    /** Returns only if all work is committed. {@code awaitCompletion} overrides the configured wait for the databases. */
    void complete(BranchScope scope, @Nullable Duration awaitCompletion) {
        scope.tasks().awaitAll();
        if (scope.timeLeft().isZero()) {
            markTimedOut(scope);
        }
        scope.extensions().forEach(ScopeExtension::afterWork);
        if (scope.branches().rollbackCause().isEmpty()) {
            // Prepare the branches that this process holds, so that they need no voting round.
            scope.enlistments()
                    .prepareAll()
                    .forEach(result -> scope.branches()
                            .local()
                            .recordHeldVote(result.branch(), result.vote(), result.detail(), result.hasCalls()));
        }
        if (finishLocally(scope)) {
            return;
        }
        // A saga may be suspended, and then commits without the receipts of this request.
        if (SagaContext.of(scope).isEmpty()) {
            scope.branches().markReceiptsChecked();
        }
        CompletionIntent intent = scope.branches().sealForCompletion();
        scope.enlistments()
                .endAll(
                        intent instanceof CompletionIntent.Abort
                                ? HeldEnlistment.Outcome.ABORTED
                                : HeldEnlistment.Outcome.KEPT);
        if (listsAllBranches(scope)) {
            LeftOutLog.write(scope, intent, List.of(), false);
        }
        aborts.addWrongClusterBranches(scope);
        execute(
                scope,
                firstStep(scope, intent),
                awaitCompletion == null ? settings.awaitCompletion() : awaitCompletion);
    }

    private static void markTimedOut(BranchScope scope) {
        scope.branches()
                .setRollbackOnly(new AbortCause(
                        AbortCode.DEADLINE_PASSED,
                        "it timed out before the commit",
                        "the transaction exceeded its timeout of "
                                + scope.timeout().toMillis() + " ms"));
    }

    private boolean finishLocally(BranchScope scope) {
        try {
            return Completion.of(scope).stream().anyMatch(Completion::finishLocally);
        } catch (GlobalTransactionAbortedException aborted) {
            abortLog.write(scope, scope.branches().rollbackCause().orElse(new AbortCause(aborted.reason(), "")), null);
            throw aborted;
        }
    }

    /** Logs the abort of a transaction whose one-phase commit has failed inside its method. */
    void logFailedLocalCommit(BranchScope scope, Throwable thrown) {
        abortLog.write(scope, new AbortCause(AbortCode.VOTE_REFUSED, "", "its one-phase commit failed"), thrown);
    }

    private CompletionPlan.Step firstStep(BranchScope scope, CompletionIntent intent) {
        for (Completion completion : Completion.of(scope)) {
            Optional<CompletionPlan.Step> step = completion.firstStep(intent, aborts);
            if (step.isPresent()) {
                return step.get();
            }
        }
        // Not earlier: a saga's list must equal what its turns have enlisted.
        return CompletionPlan.of(scope.branches().withPreparers(intent));
    }

    private static boolean listsAllBranches(BranchScope scope) {
        return Completion.of(scope).stream().noneMatch(Completion::mayHaveUnlistedBranches);
    }

    /** Aborts after the work has failed. Never throws, because the caller must see the work's own exception. */
    void abortAfterFailure(BranchScope scope, Throwable cause) {
        if (scope.timeLeft().isZero()) {
            markTimedOut(scope);
        }
        scope.branches().setRollbackOnly(AbortCode.REQUESTED, scope.failures().describe("the method", cause));
        RemoteLockWaits.lookUp(scope, coordinators(scope));
        scope.failures()
                .lockWaits()
                .ifPresent(waits -> cause.addSuppressed(new BranchRefusedException(scope.transaction(), waits)));
        abortLog.write(scope, scope.branches().rollbackCause().orElseThrow(), cause);
        scope.enlistments().endAll(HeldEnlistment.Outcome.ABORTED);
        CompletionIntent intent = scope.branches().sealForCompletion();
        aborts.addWrongClusterBranches(scope);
        if (CompletionPlan.of(intent) instanceof CompletionPlan.Step.Abort abort) {
            try {
                if (abort(scope, abort, cause) instanceof CompletionPlan.Step.Unknown unknown) {
                    throw new UnknownOutcomeException(scope.transaction(), unknown.detail(), null);
                }
            } catch (RuntimeException e) {
                cause.addSuppressed(e);
            }
        }
    }

    private CoordinatorClient coordinators(BranchScope scope) {
        return clusters.get(scope.cluster()).client();
    }

    private void execute(BranchScope scope, CompletionPlan.Step first, Duration maxWait) {
        TransactionId id = scope.transaction();
        CompletionPlan.Step step = first;
        while (true) {
            switch (step) {
                case CompletionPlan.Step.Commit commit ->
                    step = CompletionPlan.afterCommit(commit.branches(), commit(scope, commit.branches(), maxWait));
                case CompletionPlan.Step.Abort abort -> step = abort(scope, abort, null);
                case CompletionPlan.Step.CleanUp cleanUp -> {
                    abort(scope, new CompletionPlan.Step.Abort(cleanUp.abort()), null);
                    return;
                }
                case CompletionPlan.Step.Aborted aborted -> {
                    abortLog.write(scope, causeOf(scope, aborted), null);
                    throw new GlobalTransactionAbortedException(
                            id,
                            aborted.reason(),
                            aborted.detail() == null ? null : scope.failures().withLockWaits(aborted.detail()),
                            null);
                }
                case CompletionPlan.Step.Unknown unknown ->
                    throw new UnknownOutcomeException(id, unknown.detail(), null);
                case CompletionPlan.Step.Completed _ -> {
                    return;
                }
            }
        }
    }

    /** Without a cause of its own, the transaction was aborted by a coordinator, whose explanation is then the sentence. */
    private static AbortCause causeOf(BranchScope scope, CompletionPlan.Step.Aborted aborted) {
        return scope.branches()
                .rollbackCause()
                .orElseGet(() -> new AbortCause(aborted.reason(), "a coordinator aborted it", aborted.detail()));
    }

    /**
     * Requests the commit. If its outcome stays unknown, an abort follows in the background. The abort has no effect if the commit
     * was decided, and otherwise releases the locks. The commit is not resent, because the caller may repeat the work meanwhile.
     */
    private CommitReply commit(BranchScope scope, List<BranchRequest> branches, Duration maxWait) {
        List<BranchKey> ownKeys = ownPreparedBranches(scope, branches, maxWait);
        OwnBranches.Commit ownCommit =
                ownKeys.isEmpty() ? null : ownBranches.get().beforeCommit(ownKeys);
        boolean soleWriter = ownCommit != null
                && listsAllBranches(scope)
                && branches.stream()
                                .filter(branch -> !Vote.READ_ONLY.wireName().equals(branch.vote()))
                                .count()
                        == ownKeys.size();
        String finisherChannel = ownCommit != null && soleWriter ? ownCommit.channel() : null;
        long startNanos = System.nanoTime();
        CommitReply reply = NO_REPLY;
        try {
            reply = coordinators(scope)
                    .commit(
                            scope.transaction(),
                            scope.recordedOrigin(),
                            branches,
                            scope.branches().receiptsForCommit(),
                            settings.decisionBudget(),
                            scope.timeLeft(),
                            !soleWriter && !maxWait.isZero(),
                            finisherChannel);
        } finally {
            boolean tooLarge = reply instanceof CommitReply.NothingDecided nothing
                    && nothing.reason().equals(AbortHeader.TOO_LARGE);
            if (!AbortRetries.isDecision(reply) && !tooLarge) {
                clusters.get(scope.cluster()).recordFailure();
            }
            if (reply instanceof CommitReply.Unknown
                    && Completion.of(scope).stream().noneMatch(Completion::isUndoneAlone)) {
                aborts.add(scope, "outcome-unknown: the initiator received no response to its commit", branches, reply);
            }
        }
        if (reply instanceof CommitReply.Committed committed) {
            // The request may already have spent part of its time waiting for the branches.
            long deadline = System.nanoTime()
                    + maxWait.toNanos()
                    - Math.min(System.nanoTime() - startNanos, AwaitHeader.LONGEST.toNanos());
            if (!committed.completed()) {
                awaitCompletion(scope, branches, ownCommit, soleWriter, deadline, maxWait);
            }
            awaitListeners(scope, branches, deadline);
        }
        return reply;
    }

    /** Returns the prepared branches of this service; none if the caller does not wait for the databases anyway. */
    private List<BranchKey> ownPreparedBranches(BranchScope scope, List<BranchRequest> branches, Duration maxWait) {
        return maxWait.isZero()
                ? List.of()
                : branches.stream()
                        .filter(branch -> branch.participant()
                                        .equals(settings.participant().value())
                                && Vote.PREPARED.wireName().equals(branch.vote()))
                        .map(branch -> scope.key(new BranchId(branch.branch())))
                        .toList();
    }

    /**
     * Commits this service's branches and waits for the others.
     *
     * @param soleWriter whether no other service has a branch to commit
     */
    private void awaitCompletion(
            BranchScope scope,
            List<BranchRequest> branches,
            OwnBranches.@Nullable Commit ownCommit,
            boolean soleWriter,
            long deadline,
            Duration maxWait) {
        TransactionId id = scope.transaction();
        try {
            if (ownCommit != null && ownCommit.run(Duration.ofNanos(deadline - System.nanoTime())) && soleWriter) {
                return;
            }
            Duration remaining = Duration.ofNanos(deadline - System.nanoTime());
            incompleteCommits.report(id, coordinators(scope).awaitCompletion(id, branches, remaining), maxWait);
        } catch (RuntimeException e) {
            // The transaction is committed, so the caller must not see a failure.
            LOG.warn("Could not check whether all participants have committed, transaction={}", id, e);
        }
    }

    private void awaitListeners(BranchScope scope, List<BranchRequest> branches, long deadline) {
        try {
            coordinators(scope)
                    .listeners()
                    .await(scope.transaction(), branches, Duration.ofNanos(deadline - System.nanoTime()));
        } catch (RuntimeException e) {
            LOG.warn("Could not wait for the listeners of called services, transaction={}", scope.transaction(), e);
        }
    }

    private CompletionPlan.Step abort(BranchScope scope, CompletionPlan.Step.Abort step, @Nullable Throwable thrown) {
        CompletionIntent.Abort abort = step.abort();
        RemoteLockWaits.lookUp(scope, coordinators(scope));
        String reason = recordedReason(scope, abort.cause(), thrown);
        List<BranchRequest> branches = abort.branches();
        for (Completion completion : Completion.of(scope)) {
            Optional<CompletionPlan.Step> undone = completion.undoAlone(abort, reason);
            if (undone.isPresent()) {
                return undone.get();
            }
            branches = completion.listForAbort(branches);
        }
        // The plan aborts only while no commit can have been accepted. But another turn may have committed a saga.
        boolean commitRuledOut = SagaContext.of(scope).isEmpty();
        CommitReply reply = NO_REPLY;
        try {
            reply = coordinators(scope)
                    .abort(
                            scope.transaction(),
                            scope.recordedOrigin(),
                            reason,
                            branches,
                            commitRuledOut,
                            settings.abortBudget());
        } finally {
            if (!AbortRetries.isDecision(reply)) {
                aborts.add(scope, reason, branches, commitRuledOut, reply);
            }
        }
        return CompletionPlan.afterAbort(abort, reply);
    }

    /** Makes a last attempt to deliver the queued aborts. */
    void close() {
        aborts.close(settings.abortBudget());
    }

    /** A coordinator itself prefixes {@code requested}. It stays only before an application's text that looks like a code. */
    private static String recordedReason(BranchScope scope, AbortCause cause, @Nullable Throwable thrown) {
        String sentence = scope.failures().explain(cause, thrown);
        boolean bare = cause.is(AbortCode.REQUESTED) && !sentence.isBlank() && !AbortPrefix.startsWithAny(sentence);
        return AbortCause.oneLine(
                bare ? sentence : new AbortPrefix(cause.reason()).format(sentence), MAX_REASON_LENGTH);
    }
}
