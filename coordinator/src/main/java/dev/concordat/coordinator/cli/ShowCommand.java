package dev.concordat.coordinator.cli;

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
        TransactionView view = TransactionLookup.find(session, TransactionLookup.parseId(id));
        session.print(view, () -> TransactionText.of(view, session.now(), session.invocation()));
        return Verdict.CLEAN;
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
            if (!response.isProblem()) {
                TransactionView view = TransactionReader.view(response.body());
                Session owner = sessions.of(cluster);
                documents.add(Session.withClusterField(cluster, view));
                text.append("cluster " + cluster + "\n" + TransactionText.of(view, owner.now(), owner.invocation()));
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
