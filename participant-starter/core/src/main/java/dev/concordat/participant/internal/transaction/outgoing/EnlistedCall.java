package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.CallDecision;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.branch.CalleeFailure;
import dev.concordat.participant.internal.transaction.branch.Conflict;
import dev.concordat.participant.internal.transaction.branch.ConflictReport;
import dev.concordat.participant.internal.transaction.branch.HolderList;
import dev.concordat.participant.internal.transaction.branch.TransactionOrigin;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.FailureNotes;
import dev.concordat.participant.internal.transaction.context.ScopeExtension;
import dev.concordat.participant.internal.transaction.context.ScopeHeartbeat;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.context.UndoneCalls;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An outgoing call that has a branch in the global transaction, and records its result. Only the first invocation of
 * {@link #recordVotes} or {@link #onNoResponse} counts, because a client that cancels and completes concurrently may report both.
 */
public final class EnlistedCall implements OutgoingCall {

    private static final int FIRST_SUCCESS = 200;
    private static final int FIRST_REDIRECT = 300;
    private static final int FIRST_ERROR = 400;
    private static final int BAD_GATEWAY = 502;

    private final CallOpener calls;
    private final BranchScope scope;
    private final BranchId branch;
    private final URI address;
    private final Request request;
    private final Thread sender = Thread.currentThread();
    private volatile @Nullable CalleeFailure calleeFailure;
    private volatile @Nullable Conflict conflict;
    private volatile @Nullable String errorName;

    /** The method of the request, if the calling thread waits for it. */
    private volatile @Nullable String blockingMethod;

    private volatile boolean sent;
    private volatile boolean unconnected;
    private boolean ended;
    private volatile boolean succeeded;
    private volatile boolean undone;

    /** The branch list of a successful response that has work. */
    private @Nullable BranchesHeader work;

    /** Equal for a call and its retry. */
    private record Request(@Nullable String method, URI address) {}

    EnlistedCall(CallOpener calls, BranchScope scope, BranchId branch, @Nullable String method, URI address) {
        this.request = new Request(method, address);
        this.calls = calls;
        this.scope = scope;
        this.branch = branch;
        this.address = address;
        scope.conflicts().onCall(request);
    }

    @Override
    public BranchScope scope() {
        return scope;
    }

    @Override
    public boolean isEnlisted() {
        return true;
    }

    @Override
    public void markBlocking(String method) {
        blockingMethod = method;
    }

    @Override
    public String header() {
        return format(value());
    }

    @Override
    public String headerReportingRedirects() {
        return format(value().withRedirectsReported());
    }

    private String format(TransactionHeader header) {
        return scope.policy().signatures().sign(headerName(), parameters().format(header));
    }

    private CallParameters parameters() {
        String method = blockingMethod;
        HolderList list = scope.holders().list(method != null && !scope.tasks().wasAnySubmitted());
        return new CallParameters(
                scope.rules().singleTransaction(),
                scope.holders().forCall(branch),
                list,
                list != null && list.serial() ? method : null,
                scope.prepareMode() == PrepareMode.ON_REQUEST ? scope.begunBy() : TransactionOrigin.UNKNOWN,
                ScopeHeartbeat.announce(scope).orElse(null));
    }

    private TransactionHeader value() {
        TransactionHeader header = new TransactionHeader(scope.transaction(), scope.timeLeft(), branch)
                .withPrepare(scope.prepareMode())
                .withCompactBranches()
                .withCluster(scope.cluster().headerParameter());
        for (ScopeExtension extension : scope.extensions()) {
            header = extension.beforeCall(header);
        }
        return header;
    }

    @Override
    public void onResponse(int status, Function<String, @Nullable List<String>> headers) {
        if (scope.rules().singleTransaction()
                && status < FIRST_ERROR
                && isPresent(headers.apply(BranchesHeader.NAME))
                && !isPresent(headers.apply(CallParameters.RULES_HEADER))) {
            calls.warnOfOlderCallee(CallTarget.of(address));
        }
        String decision = join(headers.apply(CallDecision.HEADER));
        calleeFailure = CalleeFailure.parse(decision, branch).orElse(null);
        recordConflict(ConflictReport.parse(decision, branch), status);
        CallDecision decided = CallDecision.parse(decision, branch).orElse(null);
        if (decided == CallDecision.UNDONE) {
            markUndone();
        }
        // An inner interceptor that retries an error returns the response of another branch, which hides nothing.
        boolean isOfOtherBranch = decided == null && isPresent(headers.apply(BranchesHeader.NAME)) && hasEnded();
        if (status < FIRST_ERROR && !isOfOtherBranch) {
            // Before the votes, so that the abort names this cause.
            onSuccessDelivered();
        }
        OutgoingCall.super.onResponse(status, headers);
        List<String> refusals = headers.apply(CallParameters.REFUSAL_HEADER);
        if (refusals != null && !refusals.isEmpty()) {
            scope.missedWork()
                    .recordRefusal(
                            namedCallee() + " refused: "
                                    + AbortHeader.parse(refusals.get(0)).cause(),
                            describe(status));
        }
    }

    /** A success with an explained failure has a refused vote, so the caller cannot overcome its conflict. */
    private void recordConflict(ConflictReport report, int status) {
        scope.conflicts().onResponse(report, sender, request);
        conflict = report.conflict();
        if (status < FIRST_ERROR && calleeFailure != null) {
            conflict().ifPresent(scope.conflicts()::recordFinal);
        }
    }

    @Override
    public Optional<Conflict> conflict() {
        return Optional.ofNullable(conflict);
    }

    @Override
    public void nameError(String name) {
        errorName = name;
    }

    @Override
    public void noteStatus(int status) {
        if (status < FIRST_ERROR && !undone) {
            scope.failures().onSuccess(request);
        } else {
            scope.failures().record(describe(status), request);
        }
    }

    private String describe(int status) {
        String error = Objects.requireNonNullElse(errorName, "status " + status);
        return describe((status < FIRST_ERROR ? "failed but returned " : "failed with ") + error)
                + calleeSentence().map(cause -> " (" + cause + ")").orElse("");
    }

    /** Without a name in the response, the address is included, because several services may share that of a gateway. */
    private String describe(String outcome) {
        CallTarget target = CallTarget.of(address);
        CalleeFailure failure = calleeFailure;
        ParticipantName earlier = calls.participantAt(address);
        String service = failure != null
                ? failure.participant()
                : (earlier == null ? "" : earlier + " at ") + target.authority();
        return CallDescription.of(target, request.method(), service) + " " + outcome;
    }

    private Optional<String> calleeSentence() {
        return Optional.ofNullable(calleeFailure).flatMap(CalleeFailure::sentence);
    }

    private synchronized boolean hasEnded() {
        return ended;
    }

    private void markUndone() {
        undone = true;
        scope.branches().calls().markUndone();
    }

    private static boolean isPresent(@Nullable List<String> values) {
        return values != null && !values.isEmpty();
    }

    @Override
    public synchronized void recordVotes(int status, @Nullable List<String> values, @Nullable List<String> receipts) {
        if (!end()) {
            return;
        }
        if (!isPresent(values) && !calls.acceptsStubs()) {
            onMissingHeader(status);
            return;
        }
        try {
            BranchesHeader header = BranchesHeader.parse(join(values));
            scope.extensions().forEach(extension -> extension.afterCall(this::callee, header));
            BranchesHeader verified = scope.clusterCheck().check(header, scope.branches());
            boolean listsWork = verified.branches().stream().anyMatch(entry -> entry.vote() != Vote.READ_ONLY);
            // A refusal that arrives with a success aborts.
            succeeded = status < FIRST_ERROR
                    && (!undone || verified.branches().stream().anyMatch(entry -> entry.vote() == Vote.REFUSED));
            if (succeeded) {
                scope.branches()
                        .calls()
                        .recordResponse(
                                branch,
                                verified,
                                ReceiptsHeader.parse(join(receipts), branch),
                                calleeSentence().orElse(null));
                work = listsWork ? verified : null;
            } else {
                scope.branches().calls().recordErrorResponse(branch, verified);
                if (listsWork) {
                    // The commit leaves that work out, even if the callee had kept it and a proxy set the error.
                    markUndone();
                }
            }
            header.branches().stream()
                    .filter(entry -> isCalleeBranch(entry.branch().value()))
                    .findFirst()
                    .ifPresent(entry -> calls.recordParticipant(address, entry.participant()));
        } catch (IllegalStateException e) {
            throw new BranchRefusedException(
                    scope.transaction(),
                    CallTarget.of(address) + " responded too late: " + e.getMessage()
                            + ". The branches of that call are not part of it. Wait for work on other"
                            + " threads before the method that began the transaction returns",
                    e);
        } catch (IllegalArgumentException e) {
            scope.branches()
                    .setRollbackOnly(
                            AbortCode.MALFORMED_ANSWER,
                            CallTarget.of(address) + " responded with a " + BranchesHeader.NAME + " or "
                                    + ReceiptsHeader.NAME + " header that is not usable: " + e.getMessage());
            markLost(String.valueOf(e.getMessage()), describe("got a malformed response"));
        }
    }

    private static String join(@Nullable List<String> values) {
        return values == null
                ? ""
                : String.join(
                        ", ", values.stream().filter(value -> !value.isBlank()).toList());
    }

    /**
     * Returns whether this is the callee's own branch, or its branch in one of its databases. The suffix of a database
     * branch starts with a letter, while those of the callee's outgoing calls are numbers.
     */
    private boolean isCalleeBranch(String name) {
        String callBranch = branch.value();
        return name.equals(callBranch)
                || (name.length() > callBranch.length() + 1
                        && name.startsWith(callBranch + ".")
                        && Character.isLetter(name.charAt(callBranch.length() + 1)));
    }

    /**
     * Handles a response without the branch list. The callee's work is unknown, so a successful response cannot be part
     * of this transaction.
     */
    private void onMissingHeader(int status) {
        String detail = CallTarget.of(address) + " returned " + status + " without the header " + BranchesHeader.NAME;
        String summary =
                (status < FIRST_ERROR ? describe("returned") : describe(status)) + " without the Concordat headers";
        if (status >= FIRST_SUCCESS && status < FIRST_REDIRECT) {
            scope.branches()
                    .setRollbackOnly(new AbortCause(AbortCode.NO_PARTICIPANT, explainNoParticipant(detail), summary));
        } else if (status == BAD_GATEWAY) {
            detail +=
                    ". If the proxy logs 'upstream sent too big header', the branch list exceeded its limit on the size"
                            + " of response headers, 4 KiB by default in nginx: set proxy_buffer_size 16k and proxy_buffers 8 16k,"
                            + " or combine writes in fewer local transactions";
            scope.setFailureHint(detail);
        }
        for (ScopeExtension extension : scope.extensions()) {
            Optional<BranchRefusedException> rejected =
                    extension.afterCallWithoutBranches(this::callee, status).map(this::onAbort);
            if (rejected.isPresent()) {
                markLost(detail, summary);
                throw rejected.get();
            }
        }
        markLost(detail, summary);
    }

    /** A Dubbo call has no status, header or proxy, and its host may change with each deployment. */
    private String explainNoParticipant(String detail) {
        CallTarget target = CallTarget.of(address);
        String advice = target.scheme().equals(CallTarget.DUBBO)
                ? "the provider of " + target + " does not participate in global transactions. Its starter is missing"
                        + " or disabled. Add or enable it. Adding the interface"
                : detail + ", so it does not participate in global transactions. Add the starter there. If it"
                        + " is a participant, it must send the header even without branches (empty, or with"
                        + " a read-only item), and proxies must forward it. If it is a test's stub, use @ConcordatTest from"
                        + " dev.concordat:concordat-test, which accepts stubs by default. Adding the host";
        return advice + " to concordat.propagation.excluded-hosts gives up atomicity: its writes stay when the"
                + " transaction aborts";
    }

    @Override
    public BranchRefusedException onAbort(AbortHeader abort) {
        // A refusal does not name its service, because any client can receive it.
        String where = abort.reason().equals(Signatures.REFUSAL) ? "at " + callee() + ", " : "";
        // The coordinator stores a deadlock's cycle, which is the cause.
        String summary = abort.reason().equals(AbortCode.DEADLOCK.wireName())
                ? null
                : calleeSentence().orElse(null);
        scope.branches().setGlobalRollbackOnly(new AbortCause(abort.reason(), where + abort.cause(), summary));
        return new BranchRefusedException(
                scope.transaction(), "the call to " + namedCallee() + " failed: " + abort.cause());
    }

    @Override
    public void markSent() {
        sent = true;
    }

    @Override
    public void noteCause(@Nullable Throwable failure) {
        unconnected = ConnectFailures.isCauseOf(failure);
    }

    @Override
    public void onNoResponse(String problem) {
        if (end()) {
            String summary = describe(
                    (isUnconnected() ? "could not connect (" : FailureNotes.NO_RESPONSE + " (") + problem + ")");
            scope.failures().record(summary, request);
            markLost("no response from " + knownCallee() + ": " + problem, summary);
        }
    }

    @Override
    public synchronized boolean hasWork() {
        return work != null;
    }

    @Override
    public boolean hasSucceeded() {
        return succeeded;
    }

    @Override
    public boolean isUndone() {
        return undone;
    }

    @Override
    public void onSuccessDelivered() {
        if (undone) {
            scope.branches().setRollbackOnly(AbortCode.UNDONE_CALL, UndoneCalls.explain(callee()));
        }
    }

    @Override
    public synchronized void onDiscarded(String problem) {
        if (work != null) {
            scope.branches()
                    .calls()
                    .recordDiscarded(
                            work,
                            "the call to " + CallTarget.of(address) + " failed after its work was done: " + problem,
                            describe("failed after its work was done (" + problem + ")"));
            work = null;
        }
    }

    private synchronized boolean end() {
        boolean first = !ended;
        ended = true;
        return first;
    }

    @Override
    public void abandon() {
        if (end()) {
            scope.branches().calls().recordAbandoned(branch, calls.participantAt(address));
        }
    }

    private boolean isUnconnected() {
        return unconnected && !sent;
    }

    private void markLost(String detail, String summary) {
        if (isUnconnected()) {
            scope.branches().calls().recordUnconnected(branch, calls.participantAt(address));
        } else {
            scope.branches().calls().recordLost(branch, calls.participantAt(address), detail, summary);
        }
    }

    /** Adds the participant that has reported the failure. */
    private String namedCallee() {
        CalleeFailure failure = calleeFailure;
        return failure == null ? callee() : callee() + " (" + failure.participant() + ")";
    }

    /** Adds the participant that has responded at this address before. */
    private String knownCallee() {
        ParticipantName earlier = calls.participantAt(address);
        return earlier == null ? callee() : callee() + " (" + earlier + ")";
    }

    private String callee() {
        return CallTarget.of(address).toString();
    }
}
