package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.AbortRequest;
import dev.concordat.protocol.BeginRequest;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.CancelCause;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.CommitsRequest;
import dev.concordat.protocol.CommitsResponse;
import dev.concordat.protocol.GroupedAnswer;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.OutcomesRequest;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.internal.ListenerReport;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.PreferHeader;
import dev.concordat.protocol.internal.ReceiptTotals;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serves the routes that begin, decide and query transactions. */
final class TransactionRoutes {

    /** The starter cannot read a decision from this, and reports an unknown outcome without using up its retry budget. */
    private static final Response LOST = Response.ok(Map.of("detail", "the test kit lost the response"));

    private final Transactions transactions;
    private final Faults faults;

    TransactionRoutes(Transactions transactions, Faults faults) {
        this.transactions = transactions;
        this.faults = faults;
    }

    void addTo(Router router) {
        router.add(
                "GET",
                "/v1/transactions/*",
                request -> transactions.get(id(request)).view());
        router.add("PUT", "/v1/sagas/*", this::beginSaga);
        router.add("POST", "/v1/transactions/*/branches", this::enlist);
        router.add(
                "POST",
                "/v1/transactions/*/commit",
                request -> commit(id(request), request.origin(), request.body(CommitRequest.class), receipts(request)));
        router.add("POST", "/v1/transactions/*/abort", this::abort);
        router.add("POST", "/v1/commits", this::commitAll);
        router.add("POST", "/v1/outcomes", this::outcomes);
        router.add(
                "POST",
                ListenerReport.PATH,
                request -> transactions.listeners().receive(request.body(ListenerReport.class)));
    }

    private static TransactionId id(Router.Request request) {
        return TransactionId.parse(request.variable(1));
    }

    private static ReceiptTotals receipts(Router.Request request) {
        return receipts(request, String.join(", ", request.headers().getOrDefault(ReceiptsHeader.NAME, List.of())));
    }

    private static ReceiptTotals receipts(Router.Request request, @Nullable String sums) {
        List<String> preferences = request.headers().getOrDefault(PreferHeader.NAME, List.of());
        return new ReceiptTotals(
                ReceiptsHeader.parse(sums, null), PreferHeader.contains(preferences, PreferHeader.RECEIPTS_REQUIRED));
    }

    private Response beginSaga(Router.Request request) {
        transactions.beginSaga(id(request), request.body(BeginRequest.class));
        transactions.addOrigin(id(request), request.origin());
        return new Response(201, transactions.get(id(request)).view());
    }

    private Response enlist(Router.Request request) {
        Transaction transaction = transactions.get(id(request));
        boolean isNew = transaction.enlist(new Branch(request.body(BranchRequest.class)));
        return new Response(isNew ? 201 : 200, transaction.view());
    }

    private Response commit(TransactionId id, @Nullable Origin origin, CommitRequest request, ReceiptTotals receipts)
            throws InterruptedException {
        // The starter repeats a commit in order to wait for its completion; that is not the next commit.
        Faults.Commit fault = transactions.isDecided(id) ? null : faults.nextCommit();
        if (fault == Faults.Commit.LOSE_REQUEST) {
            return LOST;
        }
        TransactionView view = fault == Faults.Commit.ABORT
                ? transactions.abort(id, request.branches())
                : transactions.commit(id, request, receipts);
        transactions.addOrigin(id, origin);
        if (fault == Faults.Commit.LOSE_RESPONSE) {
            return LOST;
        }
        Problem.requireNotAborted(view, transactions.cause(id).or(() -> transactions.refusal(id)));
        return Response.ok(transactions.get(id).view());
    }

    private CommitsResponse commitAll(Router.Request request) throws InterruptedException {
        List<GroupedAnswer> responses = new ArrayList<>();
        List<GroupedCommit> commits = request.body(CommitsRequest.class).commits();
        List<@Nullable Origin> origins = request.origins(commits.size());
        for (GroupedCommit item : commits) {
            Response response;
            try {
                response = commit(
                        TransactionId.parse(item.transaction()),
                        origins.get(responses.size()),
                        new CommitRequest(null, null, item.branches(), null),
                        receipts(request, item.receipts()));
            } catch (Problem problem) {
                response = problem.response();
            }
            responses.add(
                    new GroupedAnswer(item.transaction(), response.status(), Objects.requireNonNull(response.body())));
        }
        return new CommitsResponse(responses);
    }

    private TransactionView abort(Router.Request request) {
        AbortRequest body = request.body(AbortRequest.class);
        TransactionView view = transactions.abort(id(request), body.branches(), body.reason());
        if (view.reason() == null) {
            throw Problem.conflict("transaction-committed", "The transaction is committed.");
        }
        transactions.addOrigin(id(request), request.origin());
        return transactions.get(id(request)).view();
    }

    private OutcomesResponse outcomes(Router.Request request) {
        return new OutcomesResponse(request.body(OutcomesRequest.class).inquiries().stream()
                .map(inquiry -> outcome(inquiry, "true".equals(request.parameter(CancelCause.PARAMETER))))
                .toList());
    }

    private BranchOutcome outcome(Inquiry inquiry, boolean withCause) {
        Outcome outcome = transactions.inquire(inquiry);
        CancelCause cause = withCause && outcome == Outcome.ABORT
                ? transactions
                        .get(TransactionId.parse(inquiry.transaction()))
                        .cancelCause(inquiry.branch(), inquiry.participant())
                : null;
        return new BranchOutcome(inquiry.transaction(), inquiry.branch(), outcome.wireName(), null, null, cause);
    }
}
