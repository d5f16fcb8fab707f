package dev.concordat.participant.internal.initiator;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.BranchClusterCheck;
import dev.concordat.participant.internal.branch.BranchRegistry;
import dev.concordat.participant.internal.branch.CompletionIntent;
import dev.concordat.participant.internal.client.CoordinatorClient;
import dev.concordat.participant.internal.cluster.Cluster;
import dev.concordat.participant.internal.cluster.Clusters;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.HeldEnlistment;
import dev.concordat.participant.internal.context.OnePhaseCommit;
import dev.concordat.participant.internal.context.SagaContext;
import dev.concordat.participant.internal.context.TransactionLocks;
import dev.concordat.participant.internal.request.CommitReply;
import dev.concordat.participant.internal.saga.Sagas;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Begins global transactions, and completes each with one request that carries the branch list. Thread-safe. */
final class Initiator {

    private static final Logger LOG = LoggerFactory.getLogger(Initiator.class);

    private static final int MAX_REASON_LENGTH = 500;
    private static final CommitReply NO_REPLY = new CommitReply.Unknown("the request failed with an exception");

    /** How long after the deadline an abort is still resent: a branch counts its timeout from its own prepare. */
    private static final Duration RESEND_MARGIN = Duration.ofMinutes(1);

    private final Clusters clusters;
    private final Map<Cluster, AbortRetries> abortRetries = new ConcurrentHashMap<>();
    private final IncompleteCommits incompleteCommits;
    private final Supplier<OwnBranches> ownBranches;
    private final InitiatorSettings settings;
    private final Sagas sagas;
    private final TransactionIds ids = new TransactionIds(Clock.systemUTC());
    private volatile boolean closed;
    private volatile TransactionLocks locks = TransactionLocks.UNAVAILABLE;

    Initiator(CoordinatorClient coordinators, InitiatorSettings settings) {
        this(Clusters.of(coordinators), settings, new IncompleteCommits(), () -> OwnBranches.NONE);
    }

    Initiator(
            Clusters clusters,
            InitiatorSettings settings,
            IncompleteCommits incompleteCommits,
            Supplier<OwnBranches> ownBranches) {
        this.ownBranches = ownBranches;
        this.clusters = clusters;
        this.incompleteCommits = incompleteCommits;
        this.settings = settings;
        this.sagas = new Sagas(clusters, settings.participant());
    }

    /** Begins a transaction without contacting the coordinators. For a resumption, the scope only identifies the request. */
    BranchScope begin(GlobalTransactionOptions options) {
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            throw new IllegalTransactionStateException(
                    "A global transaction cannot begin inside a local one, because it would not include"
                            + " the local transaction's work. Begin it outside, put both annotations on the same"
                            + " method, end the local transaction first, or use propagation = REQUIRES_NEW, which"
                            + " suspends the local transaction and commits independently of it");
        }
        Duration defaultTimeout = options.resume() == null ? settings.timeout() : Sagas.RESUME_TIMEOUT;
        Duration timeout = options.timeout() == null ? defaultTimeout : options.timeout();
        BranchRegistry registry = BranchRegistry.ofInitiator(settings.participant(), options.tolerateLostCalls());
        TransactionId id = ids.next();
        LOG.debug(
                "Global transaction begun, transaction={}, name={}",
                options.resume() == null ? id : options.resume(),
                options.name());
        PrepareMode prepare =
                switch (options.prepare()) {
                    case DEFAULT -> settings.prepare();
                    case ON_RETURN -> PrepareMode.ON_RETURN;
                    case ON_REQUEST -> PrepareMode.ON_REQUEST;
                };
        boolean locking = !options.locks().isEmpty() || options.lockWait() != null || mayLockLater(options);
        return new BranchScope(
                id,
                registry,
                timeout,
                System::nanoTime,
                prepare,
                locking ? clusters.defaultOwner() : clusters.choose(id));
    }

    /** Whether a request that resumes this saga could acquire locks only if it runs in the default cluster. */
    private boolean mayLockLater(GlobalTransactionOptions options) {
        return options.saga()
                && clusters.hasMultiple()
                && clusters.anyAvailable().equals(clusters.defaultCluster())
                && !locks.servesEverySaga();
    }

    void setLocks(TransactionLocks source) {
        locks = source;
    }

    /** Begins or resumes a saga at the coordinators, now that the work is certain to run. Returns the scope of the work. */
    BranchScope beforeWork(BranchScope scope, GlobalTransactionOptions options) {
        if (options.resume() != null) {
            return sagas.resume(options.resume(), scope.timeLeft(), options.tolerateLostCalls(), scope.prepareMode());
        }
        if (options.saga()) {
            sagas.begin(scope, options);
        }
        return scope;
    }

    /** Returns only if everything is committed, or there was nothing to commit. */
    void complete(BranchScope scope) {
        complete(scope, null);
    }

    /** Like {@link #complete(BranchScope)}; {@code awaitCompletion} overrides the configured wait for the databases. */
    void complete(BranchScope scope, @Nullable Duration awaitCompletion) {
        scope.tasks().awaitAll();
        if (scope.timeLeft().isZero()) {
            scope.branches().setRollbackOnly(AbortReason.DEADLINE_PASSED.wireName(), "it timed out before the commit");
        }
        scope.saga().ifPresent(SagaContext::checkLostCalls);
        if (scope.branches().rollbackCause().isEmpty()) {
            // Prepare the branches that this process holds, so that they need no voting round.
            scope.enlistments().prepareAll().forEach(result -> scope.branches()
                    .local()
                    .recordHeldVote(result.branch(), result.vote(), result.detail()));
        }
        Optional<OnePhaseCommit.Result> onePhaseResult = OnePhaseCommits.resultOf(scope);
        if (onePhaseResult.isPresent()) {
            OnePhaseCommits.requireCommitted(onePhaseResult.get());
            return;
        }
        CompletionIntent intent = scope.branches().sealForCompletion();
        scope.enlistments()
                .endAll(
                        intent instanceof CompletionIntent.Abort
                                ? HeldEnlistment.Outcome.ABORTED
                                : HeldEnlistment.Outcome.KEPT);
        LeftOutLog.write(scope, intent);
        abortWrongClusterBranches(scope);
        execute(
                scope,
                firstStep(scope, intent),
                awaitCompletion == null ? settings.awaitCompletion() : awaitCompletion);
    }

    private CompletionPlan.Step firstStep(BranchScope scope, CompletionIntent intent) {
        if (scope.saga().isEmpty()) {
            return scope.locks().isAnyHeld() ? CompletionPlan.ofLockHolder(intent) : CompletionPlan.of(intent);
        }
        CompletionPlan.Step step = CompletionPlan.ofSaga(intent);
        return step instanceof CompletionPlan.Step.Commit commit
                        && scope.saga().get().isSuspensionRequested()
                ? suspend(scope, commit.branches())
                : step;
    }

    private CompletionPlan.Step suspend(BranchScope scope, List<BranchRequest> branches) {
        CommitReply failure = sagas.suspend(scope, branches).orElse(null);
        if (failure instanceof CommitReply.Unknown) {
            abortInBackground(scope, "outcome-unknown: the saga's suspension was not confirmed", branches, failure);
        }
        return failure == null ? new CompletionPlan.Step.Completed() : CompletionPlan.afterCommit(branches, failure);
    }

    /**
     * Suspends a resumed saga again, even if the scope is rollback-only. Returns false instead if the scope has added work to it.
     * Unless the coordinators have aborted the saga, the caller must see {@code cause}.
     */
    boolean suspendIfUnchanged(BranchScope scope, Throwable cause) {
        scope.tasks().awaitAll();
        scope.saga().ifPresent(SagaContext::checkLostCalls);
        BranchRegistry registry = scope.branches();
        if ((registry.hasLeftOutBranches() && registry.globalAbortCause().isPresent())
                || registry.branchesToAbort().stream()
                        .anyMatch(branch -> !Vote.READ_ONLY.wireName().equals(branch.vote()))) {
            return false;
        }
        scope.enlistments().endAll(HeldEnlistment.Outcome.ABORTED);
        registry.seal();
        CommitReply failure = sagas.suspend(scope, List.of()).orElse(null);
        if (failure instanceof CommitReply.Aborted aborted) {
            throw new GlobalTransactionAbortedException(scope.transaction(), aborted.reason(), null, cause);
        }
        if (failure != null) {
            cause.addSuppressed(new UnknownOutcomeException(scope.transaction(), failure.toString(), null));
        }
        return true;
    }

    /** Aborts after the work has failed. Never throws, because the caller must see the work's own exception. */
    void abortAfterFailure(BranchScope scope, Throwable cause) {
        scope.branches()
                .setRollbackOnly(
                        AbortReason.REQUESTED.wireName(),
                        "the initiator's work failed: " + cause.getClass().getName());
        scope.enlistments().endAll(HeldEnlistment.Outcome.ABORTED);
        CompletionIntent intent = scope.branches().sealForCompletion();
        abortWrongClusterBranches(scope);
        if (CompletionPlan.of(intent) instanceof CompletionPlan.Step.Abort abort) {
            try {
                if (abort(scope, abort) instanceof CompletionPlan.Step.Unknown unknown) {
                    throw new UnknownOutcomeException(scope.transaction(), unknown.detail(), null);
                }
            } catch (RuntimeException e) {
                cause.addSuppressed(e);
            }
        }
    }

    /** Releases the locks of branches that were prepared under another cluster. Such a branch has made the transaction rollback-only. */
    private void abortWrongClusterBranches(BranchScope scope) {
        if (scope.branches().rollbackCause().isEmpty()) {
            return;
        }
        scope.clusterCheck()
                .wrongClusterBranches(clusters.defaultCluster().id())
                .forEach((id, branches) -> clusters.find(id)
                        .filter(Cluster::isConfirmed)
                        .ifPresent(cluster -> queueAbort(
                                cluster,
                                scope,
                                BranchClusterCheck.WRONG_CLUSTER + ": the transaction belongs to cluster "
                                        + scope.cluster().id(),
                                branches)));
    }

    private boolean queueAbort(Cluster cluster, BranchScope scope, String reason, List<BranchRequest> branches) {
        return !closed
                && abortRetries
                        .computeIfAbsent(cluster, key -> new AbortRetries(key.client()))
                        .add(
                                scope.transaction(),
                                reason,
                                branches,
                                scope.timeLeft().plus(RESEND_MARGIN));
    }

    private CoordinatorClient coordinators(BranchScope scope) {
        return clusters.get(scope.cluster()).client();
    }

    private void execute(BranchScope scope, CompletionPlan.Step first, Duration maxWait) {
        TransactionId id = scope.transaction();
        CompletionPlan.Step step = first;
        while (true) {
            if (step instanceof CompletionPlan.Step.Commit commit) {
                step = CompletionPlan.afterCommit(commit.branches(), commit(scope, commit.branches(), maxWait));
            } else if (step instanceof CompletionPlan.Step.Abort abort) {
                step = abort(scope, abort);
            } else if (step instanceof CompletionPlan.Step.CleanUp cleanUp) {
                abort(scope, new CompletionPlan.Step.Abort(cleanUp.abort()));
                return;
            } else if (step instanceof CompletionPlan.Step.Aborted aborted) {
                throw new GlobalTransactionAbortedException(id, aborted.reason(), aborted.detail(), null);
            } else if (step instanceof CompletionPlan.Step.Unknown unknown) {
                throw new UnknownOutcomeException(id, unknown.detail(), null);
            } else if (step instanceof CompletionPlan.Step.Completed) {
                return;
            } else {
                // An unknown step must never be reported as a success. Handle new kinds of step above.
                throw new IllegalStateException("no such step: " + step);
            }
        }
    }

    /**
     * Requests the commit. If its outcome stays unknown, an abort follows in the background. The abort has no effect if the commit
     * was decided, and otherwise releases the locks. The commit is not resent, because the caller may repeat the work meanwhile.
     */
    private CommitReply commit(BranchScope scope, List<BranchRequest> branches, Duration maxWait) {
        List<BranchKey> ownKeys = ownPreparedBranches(scope, branches, maxWait);
        OwnBranches.Commit ownCommit =
                ownKeys.isEmpty() ? null : ownBranches.get().beforeCommit(ownKeys);
        // A saga may have enlisted branches that the list lacks.
        boolean soleWriter = ownCommit != null
                && scope.saga().isEmpty()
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
                            branches,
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
            if (reply instanceof CommitReply.Unknown) {
                abortInBackground(
                        scope, "outcome-unknown: the initiator received no response to its commit", branches, reply);
            }
        }
        if (reply instanceof CommitReply.Committed committed && !committed.completed()) {
            // The request may already have spent part of its time waiting for the branches.
            long deadline = System.nanoTime()
                    + maxWait.toNanos()
                    - Math.min(System.nanoTime() - startNanos, AwaitHeader.LONGEST.toNanos());
            awaitCompletion(scope, branches, ownCommit, soleWriter, deadline, maxWait);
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

    private CompletionPlan.Step abort(BranchScope scope, CompletionPlan.Step.Abort step) {
        CompletionIntent.Abort abort = step.abort();
        String reason =
                sanitizeReason(abort.cause().reason() + ": " + abort.cause().detail());
        CommitReply reply = NO_REPLY;
        try {
            reply = coordinators(scope).abort(scope.transaction(), reason, abort.branches(), settings.abortBudget());
        } finally {
            if (!AbortRetries.isDecision(reply)) {
                abortInBackground(scope, reason, abort.branches(), reply);
            }
        }
        return CompletionPlan.afterAbort(abort, reply);
    }

    private void abortInBackground(BranchScope scope, String reason, List<BranchRequest> branches, CommitReply reply) {
        TransactionId id = scope.transaction();
        if (queueAbort(clusters.get(scope.cluster()), scope, reason, branches)) {
            LOG.warn(
                    "No coordinator confirmed a decision. Sending an abort in the background, which takes effect unless the"
                            + " transaction is already committed, transaction={}, reply={}",
                    id,
                    reply);
        } else {
            LOG.warn(
                    "No coordinator confirmed a decision, and the retry queue is full or closed. Undecided branches keep"
                            + " their locks until they time out, transaction={}, reply={}",
                    id,
                    reply);
        }
    }

    /** Makes a last attempt to deliver the queued aborts. */
    void close() {
        closed = true;
        abortRetries.values().forEach(queue -> queue.close(settings.abortBudget()));
    }

    /** Reduces a text to one line of printable ASCII within the contract's length limit. */
    private static String sanitizeReason(String text) {
        String line = text.replaceAll("[^\\x20-\\x7e]", "?");
        return line.length() <= MAX_REASON_LENGTH ? line : line.substring(0, MAX_REASON_LENGTH);
    }
}
