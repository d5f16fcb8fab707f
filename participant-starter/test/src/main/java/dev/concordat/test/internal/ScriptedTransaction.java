package dev.concordat.test.internal;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.branch.Receipts;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BeginRequest;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.AbortPrefix;
import dev.concordat.protocol.internal.OutcomeMarker;
import dev.concordat.protocol.internal.ReceiptsHeader;
import dev.concordat.test.CallerTransaction;
import dev.concordat.test.GrpcCalls;
import dev.concordat.test.MockMvcCalls;
import dev.concordat.test.internal.coordinator.Transactions;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.Assert;

/** Plays the initiator of the wire contract: numbers the calls, collects their votes and requests the decision. */
final class ScriptedTransaction implements CallerTransaction {

    /** Long enough for a pause in a debugger. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final TransactionId id = Transactions.newId();
    private final Transactions transactions;
    private final ApplicationContext context;
    private final Set<BranchesHeader.Entry> branches = new LinkedHashSet<>();
    private final Receipts receipts = new Receipts();
    private PrepareMode prepare = PrepareMode.ON_RETURN;
    private @Nullable AbortHeader rollbackOnly;
    private int calls;
    private boolean saga;

    ScriptedTransaction(Transactions transactions, ApplicationContext context) {
        this.transactions = transactions;
        this.context = context;
    }

    @Override
    public TransactionId id() {
        return id;
    }

    @Override
    public CallerTransaction asConversation() {
        prepare = PrepareMode.ON_REQUEST;
        return this;
    }

    @Override
    public CallerTransaction asSaga() {
        Assert.state(calls == 0, "Call asSaga() before the transaction's first call");
        transactions.beginSaga(id, new BeginRequest(null, TIMEOUT));
        saga = true;
        return this;
    }

    @Override
    public GrpcCalls grpc() {
        return new GrpcBranches(this);
    }

    @Override
    public MockMvcCalls mvc() {
        return new MockMvcBranches(this, context);
    }

    @Override
    public ClientHttpRequestInterceptor interceptor() {
        return (request, body, execution) -> {
            TransactionHeader call = nextCall();
            request.getHeaders().set(TransactionHeader.NAME, format(call));
            ClientHttpResponse response = execution.execute(request, body);
            onResponse(call, response.getStatusCode().value(), response.getHeaders()::getFirst);
            return response;
        };
    }

    TransactionHeader nextCall() {
        return new TransactionHeader(id, TIMEOUT, new BranchId(Integer.toString(++calls)))
                .withPrepare(saga ? prepare : PrepareMode.ON_REQUEST)
                .withSaga(saga);
    }

    String format(TransactionHeader call) {
        return context.getBean(Signatures.class)
                .sign(TransactionHeader.NAME, new CallParameters(!saga, null, null, null).format(call));
    }

    /** Records the votes of a response. A failed call has rolled its work back and leaves nothing. */
    void onResponse(TransactionHeader call, int status, Function<String, @Nullable String> headers) {
        String abort = headers.apply(AbortHeader.NAME);
        if (abort == null && !saga) {
            abort = headers.apply(CallParameters.REFUSAL_HEADER);
        }
        if (abort != null) {
            rollbackOnly = AbortHeader.parse(abort);
        }
        if (status >= 400) {
            return;
        }
        String listed = headers.apply(BranchesHeader.NAME);
        if (listed == null) {
            throw new AssertionError("The response has no " + BranchesHeader.NAME + " header, so the call did not run"
                    + " as a branch. It must pass the starter's servlet filter: do not set addFilters = false.");
        }
        BranchesHeader response = BranchesHeader.parse(listed);
        branches.addAll(response.branches());
        receipts.accept(response, ReceiptsHeader.parse(headers.apply(ReceiptsHeader.NAME), call.branch()));
    }

    @Override
    public List<BranchesHeader.Entry> branches() {
        return List.copyOf(branches);
    }

    @Override
    public void commit() {
        AbortHeader cause = branches.stream()
                .filter(branch -> branch.vote() == Vote.REFUSED)
                .map(branch ->
                        new AbortHeader("vote-refused", Objects.requireNonNullElse(branch.cause(), "no cause given")))
                .findFirst()
                .orElse(rollbackOnly);
        if (cause != null) {
            abort();
            throw new GlobalTransactionAbortedException(id, cause.reason(), cause.cause(), null);
        }
        try {
            String reason = transactions
                    .commit(id, new CommitRequest(null, null, requests(), null), receipts.forCommit(heldBranches()))
                    .reason();
            transactions
                    .cause(id)
                    .filter(text -> AbortReason.VOTE_REFUSED.wireName().equals(reason))
                    .ifPresent(text -> {
                        String mismatch = AbortPrefix.LOST_CALL.parse(text).orElse(text);
                        throw new GlobalTransactionAbortedException(id, AbortPrefix.LOST_CALL.code(), mismatch, null);
                    });
            if (reason != null) {
                throw new GlobalTransactionAbortedException(
                        id, reason, transactions.refusal(id).orElse("the coordinator decided to abort"), null);
            }
            transactions.listeners().await(id, requests());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted during the commit of " + id, e);
        }
    }

    @Override
    public void abort() {
        if (transactions.abort(id, requests()).reason() == null) {
            throw new IllegalStateException("Cannot abort " + id + ", because it is committed");
        }
    }

    private List<BranchId> heldBranches() {
        return branches.stream()
                .filter(branch -> branch.vote() == null)
                .map(BranchesHeader.Entry::branch)
                .toList();
    }

    private List<BranchRequest> requests() {
        return branches.stream()
                .map(branch -> new BranchRequest(
                        branch.branch().value(),
                        branch.participant().value(),
                        wireVote(branch),
                        null,
                        branch.instance()))
                .toList();
    }

    private static @Nullable String wireVote(BranchesHeader.Entry branch) {
        Vote vote = OutcomeMarker.isMarker(branch.branch()) ? Vote.READ_ONLY : branch.vote();
        return vote == null ? null : vote.wireName();
    }
}
