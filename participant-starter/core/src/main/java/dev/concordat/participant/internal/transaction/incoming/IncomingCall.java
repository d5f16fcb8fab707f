package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CallDecision;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.branch.CalleeFailure;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.internal.transaction.context.ScopeExtension;
import dev.concordat.participant.internal.transaction.outgoing.Redirect;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One incoming call. Computes its branch list header: the votes or, for an error response, the result of rolling back the
 * call's work. The header is computed once, after which no more work can join the transaction in this call.
 * Thread-safe.
 */
public final class IncomingCall {

    private static final Logger LOG = LoggerFactory.getLogger(IncomingCall.class);
    private static final int MIN_ERROR_STATUS = 400;
    private static final Pattern HOST_OF_URL = Pattern.compile("\\s*(?:\\w+:)?//(?:[^/?#]*@)?(\\[[^]]*]|[^:/?#]*)");

    private final BranchScope scope;
    private final Withdrawal withdrawal;
    private final boolean redirectsReported;
    private final boolean compactAccepted;

    private volatile boolean safe;
    private volatile boolean plainCaller;
    private volatile @Nullable String signedFor;
    private volatile @Nullable EarlierExecutions earlier;
    private boolean async;
    private boolean contextPropagated;
    private @Nullable BranchesHeader computedHeader;
    private volatile CallDecision decision = CallDecision.KEPT;
    private volatile @Nullable CalleeFailure failure;

    public IncomingCall(BranchScope scope, Withdrawal withdrawal, boolean redirectsReported, boolean compactAccepted) {
        this.compactAccepted = compactAccepted;
        this.scope = scope;
        this.withdrawal = withdrawal;
        this.redirectsReported = redirectsReported;
    }

    /** Returns the scope to bind while the application handles the call. */
    public BranchScope scope() {
        return scope;
    }

    /** Ends the call as {@link #finish} does, and returns all fields to send: as HTTP headers or gRPC trailers. */
    public Map<String, String> finishWithHeaders(boolean failed, int status, @Nullable String problem) {
        BranchesHeader branches = finish(failed, status, problem);
        Map<String, String> fields = new LinkedHashMap<>();
        abortHeader().ifPresent(value -> fields.put(AbortHeader.NAME, value));
        scope.snapshot().ifPresent(snapshot -> fields.put(SnapshotHeader.ECHO, snapshot.echo()));
        if (!scope.isReadOnly()) {
            fields.put(BranchesHeader.NAME, BranchesField.format(branches, compactAccepted));
            scope.branches()
                    .ownBranch()
                    .ifPresent(call -> fields.put(
                            CallDecision.HEADER, decision.format(scope.transaction(), call) + failureParameters()));
        }
        scope.missedWork().firstRefusal().ifPresent(refusal -> fields.putAll(Problem.refusalHeader(refusal)));
        if (scope.rules().singleTransaction()) {
            fields.put(CallParameters.RULES_HEADER, CallParameters.SINGLE_TRANSACTION);
        }
        boolean succeeded = decision == CallDecision.KEPT && !failed && status < MIN_ERROR_STATUS;
        Map<BranchId, Long> receipts = succeeded ? scope.branches().receipts() : Map.of();
        if (!receipts.isEmpty()) {
            fields.put(
                    ReceiptsHeader.NAME,
                    ReceiptsHeader.format(receipts, scope.branches().ownBranch().orElse(null)));
        }

        return fields;
    }

    private String failureParameters() {
        CalleeFailure explained = failure;
        return (explained == null ? "" : explained.format())
                + scope.conflicts().report().format();
    }

    /** A plain REST caller may be outside the system, so it gets a cause only if the call aborts its transaction. */
    private CalleeFailure explainFailure() {
        BranchRegistry registry = scope.branches();
        Optional<String> cause = registry.globalAbortCause()
                .or(registry::rollbackCause)
                .map(abort -> scope.failures().explain(abort, null))
                .or(() -> plainCaller ? Optional.empty() : scope.failures().last());
        return new CalleeFailure(registry.participant().value(), cause.orElse(null));
    }

    /** Records that the request's method is safe, such as GET, so that a client may repeat it. */
    public void markSafe() {
        safe = true;
    }

    /** Records that the caller has a ticket, so that the request after a redirect is a call with another id. */
    public void markPlainCaller() {
        plainCaller = true;
    }

    /** Records the host to which the caller has entrusted its signature or ticket. */
    public void markSignedFor(String host) {
        signedFor = host;
    }

    void compareWith(EarlierExecutions executions) {
        earlier = executions;
    }

    private boolean hasWork(BranchesHeader header) {
        return header.branches().stream().anyMatch(entry -> entry.vote() != Vote.READ_ONLY)
                || scope.branches().reportsFailedWork(scope.prepareMode() == PrepareMode.ON_REQUEST);
    }

    /** Returns the value of {@link AbortHeader#NAME} if the call aborts the whole transaction. */
    public Optional<String> abortHeader() {
        return scope.branches()
                .globalAbortCause()
                .map(cause -> new AbortHeader(cause.reason(), cause.detail()).format());
    }

    /** Returns the error that replaces the successful response of a read-only call that tried to write. */
    public Optional<Problem> rejectedWrite() {
        return scope.branches()
                .globalAbortCause()
                .filter(cause -> scope.isReadOnly())
                .map(cause -> scope.snapshot().isPresent()
                        ? Problem.notInSnapshot(cause.detail())
                        : Problem.rejectedWrite(cause.detail()));
    }

    /** Records that the request continues asynchronously after the handler returns. */
    public synchronized void markAsync() {
        async = true;
    }

    /** Records that the asynchronous work has the transaction context, so its branches are in the registry. */
    public synchronized void markContextPropagated() {
        contextPropagated = true;
    }

    /**
     * Returns whether a redirect must not be sent, because the caller's client may follow it automatically and lose the
     * header, or take the signature to another host.
     */
    public boolean mustNotRedirect(int status, @Nullable String location) {
        if (redirectsReported || !Redirect.isRedirect(status)) {
            return false;
        }
        Matcher target = HOST_OF_URL.matcher(Objects.requireNonNullElse(location, ""));
        if (signedFor != null && target.lookingAt() && !target.group(1).equalsIgnoreCase(signedFor)) {
            return true;
        }
        // Wait outside the lock, which the awaited tasks may need.
        awaitSuccessfulWork();
        return hasVotesToLose();
    }

    private void awaitSuccessfulWork() {
        scope.extensions().forEach(ScopeExtension::afterHandler);
        scope.tasks().awaitAll();
        // First, because a branch that an extension adds would count as work of the handler.
        refuseUntrackedAsyncWork();
        scope.extensions().forEach(ScopeExtension::beforeSuccessResponse);
    }

    private synchronized boolean hasVotesToLose() {
        return computedHeader == null
                && (scope.branches().rollbackCause().isPresent()
                        || (hasWork(scope.branches().sealAndReport()) && !tryKeepUnreported()));
    }

    /** A plain REST caller does not count a redirect. That loses nothing if the call has only queried branches of earlier calls. */
    private boolean tryKeepUnreported() {
        BranchRegistry registry = scope.branches();
        String call = registry.ownBranch().orElseThrow().value();
        return plainCaller
                && safe
                && !registry.hasAttemptedOtherWork()
                && registry.heldBranches().stream()
                        .noneMatch(held -> String.valueOf(held.branch()).startsWith(call))
                && scope.enlistments().tryWaiveReceipts();
    }

    /**
     * Returns the header for a response with this status; {@code problem} describes an error during the request, if
     * known.
     */
    public BranchesHeader finish(boolean failed, int status, @Nullable String problem) {
        if (failed || status >= MIN_ERROR_STATUS) {
            scope.tasks().awaitAll(true);
        } else {
            awaitSuccessfulWork();
        }
        return computeHeader(failed, status, problem);
    }

    private synchronized BranchesHeader computeHeader(boolean failed, int status, @Nullable String problem) {
        BranchesHeader header = computedHeader;
        if (header == null) {
            scope.extensions().forEach(ScopeExtension::afterWork);
            header = scope.clusterCheck()
                    .addClusterIds(failed || status >= MIN_ERROR_STATUS ? finishFailure() : finishSuccess(problem));
            computedHeader = header;
            boolean mayCommit = !failed
                    && status < MIN_ERROR_STATUS
                    && scope.branches().rollbackCause().isEmpty();
            scope.extensions().forEach(extension -> extension.afterResponse(mayCommit));
        }
        return header;
    }

    private BranchesHeader finishSuccess(@Nullable String problem) {
        BranchRegistry registry = scope.branches();
        if (problem != null) {
            registry.local().recordProblem(problem);
        }
        EarlierExecutions executions = earlier;
        if (executions != null) {
            executions.refuseAfterWrite(scope);
        }
        registry.seal();
        if (registry.rollbackCause().isPresent()) {
            failure = explainFailure();
        }
        scope.enlistments()
                .endAll(
                        registry.rollbackCause().isPresent()
                                ? HeldEnlistment.Outcome.ABORTED
                                : HeldEnlistment.Outcome.KEPT);
        BranchesHeader header = registry.sealAndReport();
        if (executions != null && !safe) {
            executions.onSuccess(scope, header);
        }
        return header;
    }

    private synchronized void refuseUntrackedAsyncWork() {
        if (!async || contextPropagated || scope.tasks().wasAnySubmitted() || scope.wasUsed()) {
            return;
        }
        if (scope.isReadOnly()) {
            scope.branches()
                    .setGlobalRollbackOnly(
                            new AbortCause(
                                    AbortCode.UNLISTED_HOST,
                                    "the handler responded from a thread without the transaction context, where writes cannot"
                                            + " be detected. Propagate the context there (@Async and Boot's executors do), or return a Callable"));
            return;
        }
        scope.branches()
                .setRollbackOnly(
                        AbortCode.UNSEEN_WORK,
                        "the handler responded from another thread, and nothing that was done there joined the"
                                + " transaction. Propagate the context (@Async and Boot's executors do,"
                                + " CompletableFuture.supplyAsync without an executor does not), or return a Callable."
                                + " Excluding the host at the caller gives up atomicity for everything that it writes");
    }

    private BranchesHeader finishFailure() {
        BranchRegistry registry = scope.branches();
        // Before sealing, which takes the rollback of the failed handler for a cause.
        failure = explainFailure();
        registry.seal();
        boolean worked = registry.hasAttemptedOtherWork()
                || !scope.enlistments().writableBranches().isEmpty()
                || scope.missedWork().firstRefusal().isPresent();
        decision = worked ? CallDecision.UNDONE : CallDecision.FAILED;
        scope.extensions().forEach(ScopeExtension::beforeFailureResponse);
        scope.enlistments().endAll(HeldEnlistment.Outcome.UNDONE);
        // A step waits for its turn, because later steps may have run in other services.
        List<BranchId> prepared = registry.local().prepared().stream()
                .filter(branch -> !StepIds.isStep(branch))
                .toList();
        if (prepared.isEmpty()) {
            return registry.sealAndReportFailure(List.of());
        }
        Set<BranchKey> withdrawn =
                withdrawal.withdraw(prepared.stream().map(scope::key).toList());
        List<BranchId> rolledBack = prepared.stream()
                .filter(branch -> withdrawn.contains(scope.key(branch)))
                .toList();
        if (rolledBack.size() < prepared.size()) {
            LOG.warn(
                    "Could not roll back the branches of a failed call immediately, so"
                            + " they wait for the outcome, transaction={}, branches={}",
                    scope.transaction(),
                    prepared.stream()
                            .filter(branch -> !rolledBack.contains(branch))
                            .toList());
        }
        return registry.sealAndReportFailure(rolledBack);
    }
}
