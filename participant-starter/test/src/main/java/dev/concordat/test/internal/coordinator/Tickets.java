package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.BeginRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.internal.CallReport;
import dev.concordat.protocol.internal.ReceiptsHeader;
import dev.concordat.protocol.internal.TicketContext;
import dev.concordat.protocol.internal.TicketRequest;
import dev.concordat.protocol.internal.TicketView;
import dev.concordat.protocol.internal.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Serves the begin of a plain REST caller, and the requests that services send for its calls. */
final class Tickets {

    private final String cluster;
    private final Transactions transactions;
    private final Locks locks;

    Tickets(String cluster, Transactions transactions, Locks locks) {
        this.cluster = cluster;
        this.transactions = transactions;
        this.locks = locks;
    }

    void addTo(Router router) {
        router.add("POST", "/v1/transactions", this::begin);
        router.add("POST", "/v1/transactions/*/ticket", this::check);
        router.add("POST", "/v1/transactions/*/calls", this::report);
        router.add("POST", "/v1/transactions/*/uncounted", this::reportUncounted);
    }

    private Response begin(Router.Request request) {
        TransactionId id = Transactions.newId();
        transactions.begin(id, request.body(BeginRequest.class));
        transactions.addOrigin(id, request.origin());
        Map<?, ?> view = Json.wire().read(Json.wire().write(transactions.get(id).view()), Map.class);
        Map<Object, Object> body = new LinkedHashMap<>(view);
        body.put("context", new TicketContext(id, cluster, transactions.get(id).issueTicket()).format());
        return new Response(201, body);
    }

    private TicketView check(Router.Request request) {
        Transaction transaction =
                find(request, request.body(TicketRequest.class).ticket());
        requireActive(transaction);
        TransactionView view = transaction.view();
        Duration timeLeft = Duration.between(Instant.now(), Objects.requireNonNull(view.deadline()));
        return new TicketView(
                view.name(),
                timeLeft.isNegative() ? Duration.ZERO : timeLeft,
                locks.isHolder(transaction.id()),
                transaction.branches().stream()
                        .filter(branch -> branch.instance() != null)
                        .map(Branch::participant)
                        .distinct()
                        .toList());
    }

    private Response report(Router.Request request) {
        CallReport report = request.body(CallReport.class);
        Transaction transaction = find(request, report.ticket());
        requireActive(transaction);
        String veto = report.veto();
        try {
            List<Branch> branches = Transactions.branches(report.branches());
            if (veto == null) {
                transaction.report(report.call(), branches, ReceiptsHeader.parse(report.receipts(), null));
            } else {
                transaction.merge(branches);
            }
        } catch (Problem problem) {
            veto = Objects.requireNonNullElse(veto, problem.getMessage());
        }
        if (veto != null) {
            transactions.refuse(transaction, "a call to " + report.participant() + " cannot commit: " + veto);
            requireActive(transaction);
        }
        return new Response(204, null);
    }

    private Response reportUncounted(Router.Request request) {
        CallReport call = request.body(CallReport.class);
        transactions.addUncounted(find(request, call.ticket()), Transactions.branches(call.branches()));
        return new Response(204, null);
    }

    private Transaction find(Router.Request request, String ticket) {
        return transactions
                .find(TransactionId.parse(request.variable(1)))
                .filter(found -> found.decision() != null || found.hasTicket(ticket))
                .orElseThrow(() -> new Problem(403, "invalid-ticket", "No active transaction has this context."));
    }

    private static void requireActive(Transaction transaction) {
        if (transaction.decision() != null) {
            Problem.requireNotAborted(transaction.view(), transaction.cause());
            throw Problem.conflict("transaction-committed", "The transaction is already committed.");
        }
    }
}
