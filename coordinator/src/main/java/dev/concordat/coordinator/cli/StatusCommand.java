package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.TransactionReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/** Shows a summary of the cluster and its in-doubt transactions. */
@Command(name = "status", description = "show a summary: the leader, available nodes, what is in doubt, what to do")
final class StatusCommand implements ShellCommand {

    /** The JSON output. */
    record Document(
            String verdict,
            @Nullable String leader,
            List<NodeReading> nodes,
            List<ParticipantBacklog> waiting,
            UndecidedTransactions undecided,
            List<ClusterFinding.Document> findings) {}

    private record StatusResult(Verdict verdict, Document document, String text) {}

    /** The JSON output for several clusters. */
    record Overview(String verdict, List<JsonNode> clusters) {}

    @Override
    public Verdict run(Session session) {
        StatusResult result = read(session);
        session.print(result.document(), result::text);
        return result.verdict();
    }

    @Override
    public Verdict run(Sessions sessions) {
        Sessions.Results<StatusResult> results = sessions.queryAll(StatusCommand::read);
        Verdict verdict = results.failures().isEmpty()
                ? Collections.max(results.values().values().stream()
                        .map(StatusResult::verdict)
                        .toList())
                : Verdict.VIOLATIONS;
        List<JsonNode> documents = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        results.values().forEach((cluster, result) -> {
            documents.add(Session.withClusterField(cluster, result.document()));
            text.append("cluster " + cluster + ": " + result.text() + "\n");
        });
        results.failures()
                .forEach((cluster, problem) ->
                        documents.add(Session.withClusterField(cluster, Map.of("error", problem))));
        sessions.overall()
                .print(
                        new Overview(verdict.name().toLowerCase(Locale.ROOT), documents),
                        () -> text + results.failureText());
        return verdict;
    }

    private static StatusResult read(Session session) {
        ClusterReading cluster = ClusterSurvey.of(session.coordinators(), false);
        // Decisions cannot be read without a leader.
        TransactionReader.TransactionListing undelivered = cluster.leader() == null
                ? TransactionReader.TransactionListing.NONE
                : session.transactions().undelivered();
        List<ParticipantBacklog> waiting = ParticipantBacklog.of(undelivered.views());
        UndecidedTransactions undecidedTransactions = UndecidedTransactions.read(session.coordinators(), cluster);
        Instant now = session.now();
        List<ClusterFinding> findings = new ArrayList<>(ClusterChecks.checkNodes(cluster, now));
        findings.addAll(ClusterChecks.checkBacklogs(waiting, now));
        findings.addAll(undecidedTransactions.findings(now));
        if (cluster.leader() != null) {
            findings.addAll(SilentInstances.warnings(session));
        }
        findings.sort(ClusterFinding.WORST_FIRST);
        Verdict verdict = ClusterReport.verdict(findings);
        return new StatusResult(
                verdict,
                new Document(
                        verdict.name().toLowerCase(Locale.ROOT),
                        cluster.leader(),
                        cluster.nodes(),
                        waiting,
                        undecidedTransactions,
                        findings.stream().map(ClusterFinding::document).toList()),
                text(cluster, waiting, undecidedTransactions, findings, now, session.invocation()));
    }

    static String text(
            ClusterReading cluster,
            List<ParticipantBacklog> waiting,
            UndecidedTransactions undecidedTransactions,
            List<ClusterFinding> findings,
            Instant now,
            Invocation invocation) {
        StringBuilder text = new StringBuilder(ClusterReport.headline(cluster) + "\n\n");
        Table nodes = new Table("node", "role", "state", "url");
        cluster.nodes()
                .forEach(node -> nodes.addRow(
                        node.node(), node.role(), node.state(), Objects.requireNonNullElse(node.url(), "-")));
        text.append(nodes)
                .append("\n")
                .append(inDoubt(cluster, waiting, undecidedTransactions, now))
                .append(undecidedTransactions.caveat());
        text.append(ClusterReport.findings(findings, invocation));
        return text.append(findings.isEmpty() ? "\n" + noActionStep(waiting).text(invocation) : "")
                .toString();
    }

    private static NextStep noActionStep(List<ParticipantBacklog> waiting) {
        return waiting.isEmpty()
                ? NextStep.of("No action is needed. For details:", "doctor")
                : NextStep.of(
                        "No action is needed yet: what is in doubt is recent, and normally completes"
                                + " automatically. To see the oldest:",
                        "show",
                        waiting.getFirst().oldest());
    }

    private static String inDoubt(
            ClusterReading cluster,
            List<ParticipantBacklog> waiting,
            UndecidedTransactions undecidedTransactions,
            Instant now) {
        if (undecidedTransactions.transactions().isEmpty()) {
            return waiting(cluster, waiting, now);
        }
        return (waiting.isEmpty() ? "" : waiting(cluster, waiting, now) + "\n") + undecidedTransactions.table(now);
    }

    private static String waiting(ClusterReading cluster, List<ParticipantBacklog> waiting, Instant now) {
        if (cluster.leader() == null) {
            return "Transactions in doubt can be listed only when there is a leader.\n";
        }
        if (waiting.isEmpty()) {
            return "Nothing is in doubt.\n";
        }
        Table table = new Table("in doubt at", ">branches", ">hazards", ">oldest", "last error");
        waiting.forEach(backlog -> table.addRow(
                backlog.participant(),
                backlog.branches(),
                backlog.hazards(),
                Ages.since(backlog.since(), now),
                Objects.requireNonNullElse(backlog.lastError(), "-")));
        return table.toString();
    }
}
