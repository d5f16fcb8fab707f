package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.UndecidedTransactions.BranchRef;
import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.CoordinatorResponse;
import dev.concordat.coordinator.cli.client.TransactionReader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Shows one transaction and the suggested next steps. */
@Command(name = "show", description = "show one transaction: its branches, what it waits for, and what to do next")
final class ShowCommand implements ShellCommand {

    @Parameters(paramLabel = "ID", description = "the transaction id, 26 letters and digits")
    private String id = "";

    @Override
    public Verdict run(Session session) {
        TransactionId transaction = TransactionLookup.parseId(id);
        CoordinatorResponse response = session.transactions().transaction(transaction);
        if (response.isProblem()) {
            UndecidedTransactions.Transaction open = findOpen(session, transaction, response)
                    .orElseThrow(() -> TransactionLookup.notFoundFailure(session, transaction, response));
            session.print(open, () -> TransactionText.ofOpen(open, session.now(), session.invocation()));
        } else {
            TransactionView view = TransactionReader.view(response.body());
            session.print(response.body(), () -> text(session, view));
        }
        return Verdict.CLEAN;
    }

    /** The log has no record of an open transaction, unless it has taken locks or is a saga. */
    private static Optional<UndecidedTransactions.Transaction> findOpen(
            Session session, TransactionId transaction, CoordinatorResponse problem) {
        return problem.slug().equals("transaction-unknown")
                ? UndecidedTransactions.find(session.coordinators(), transaction)
                : Optional.empty();
    }

    private static String text(Session session, TransactionView view) {
        Optional<UndecidedTransactions.Transaction> open = view.status().equals("active")
                ? UndecidedTransactions.find(session.coordinators(), TransactionId.parse(view.transaction()))
                : Optional.empty();
        return TransactionText.of(view, unlisted(session, view), session.now(), session.invocation())
                + open.map(found -> "\nIt is open: " + found.describe(session.now()) + ".\n")
                        .orElse("");
    }

    /** Returns none if the request fails, as with a client's token: the rest is still worth showing. */
    private static List<BranchRef> unlisted(Session session, TransactionView view) {
        if (!"commit".equals(view.decision())) {
            return List.of();
        }
        try {
            return session.coordinators()
                    .get("v1/transactions/" + TransactionId.parse(view.transaction()) + "/unlisted", "items")
                    .body()
                    .path("items")
                    .valueStream()
                    .map(BranchRef::of)
                    .toList();
        } catch (ClientFailure unavailable) {
            return List.of();
        }
    }

    /** Several clusters have a record only of an abort because of a branch under the wrong cluster. The JSON output is the first. */
    @Override
    public Verdict run(Sessions sessions) {
        TransactionId transaction = TransactionLookup.parseId(id);
        Sessions.Results<CoordinatorResponse> responses =
                sessions.queryAll(session -> session.transactions().transaction(transaction));
        List<JsonNode> documents = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        responses.values().forEach((cluster, response) -> {
            Session owner = sessions.of(cluster);
            if (response.isProblem()) {
                findOpen(owner, transaction, response).ifPresent(open -> {
                    documents.add(Session.withClusterField(cluster, open));
                    text.append("cluster " + cluster + "\n"
                            + TransactionText.ofOpen(open, owner.now(), owner.invocation()));
                });
            } else {
                documents.add(Session.withClusterField(cluster, response.body()));
                text.append("cluster " + cluster + "\n" + text(owner, TransactionReader.view(response.body())));
            }
        });
        if (documents.isEmpty()) {
            throw notFound(sessions, transaction, responses);
        }
        sessions.overall().print(documents.getFirst(), text::toString);
        return Verdict.CLEAN;
    }

    private static ClientFailure notFound(
            Sessions sessions, TransactionId transaction, Sessions.Results<CoordinatorResponse> responses) {
        if (!responses.failures().isEmpty()) {
            return new ClientFailure(
                    responses.failureText() + "The other clusters have no record of " + transaction,
                    "Its outcome is not known until that cluster responds");
        }
        // A cluster that has forgotten that period may have been the owner, so "never decided" would be a guess.
        Map.Entry<String, CoordinatorResponse> leastCertain = responses.values().entrySet().stream()
                .min(Comparator.comparing(entry -> entry.getValue().slug().equals("transaction-unknown")))
                .orElseThrow();
        return TransactionLookup.notFoundFailure(
                sessions.of(leastCertain.getKey()), transaction, leastCertain.getValue());
    }
}
