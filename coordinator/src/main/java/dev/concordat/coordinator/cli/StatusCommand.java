package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.judgement.Verdict;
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
            List<Waiting> waiting,
            Undecided undecided,
            List<Finding.Document> findings) {}

    private record Reading(Verdict verdict, Document document, String text) {}

    /** The JSON output for several clusters. */
    record Overview(String verdict, List<JsonNode> clusters) {}

    @Override
    public Verdict run(Session session) {
        Reading reading = read(session);
        session.print(reading.document(), reading::text);
        return reading.verdict();
    }

    @Override
    public Verdict run(Sessions sessions) {
        Sessions.Results<Reading> results = sessions.each(StatusCommand::read);
        Verdict verdict = results.failures().isEmpty()
                ? Collections.max(
                        results.values().values().stream().map(Reading::verdict).toList())
                : Verdict.VIOLATIONS;
        List<JsonNode> documents = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        results.values().forEach((cluster, reading) -> {
            documents.add(Session.labelled(cluster, reading.document()));
            text.append("cluster " + cluster + ": " + reading.text() + "\n");
        });
        results.failures()
                .forEach((cluster, problem) -> documents.add(Session.labelled(cluster, Map.of("error", problem))));
        sessions.overall()
                .print(
                        new Overview(verdict.name().toLowerCase(Locale.ROOT), documents),
                        () -> text + results.failureText());
        return verdict;
    }

    private static Reading read(Session session) {
        ClusterReading cluster = Survey.of(session.coordinators(), false);
        // Decisions cannot be read without a leader.
        TransactionReader.Listing owed = cluster.leader() == null
                ? TransactionReader.Listing.NONE
                : session.transactions().owed();
        List<Waiting> waiting = Waiting.of(owed.views());
        Undecided undecided = Undecided.read(session.coordinators(), cluster);
        Instant now = session.now();
        List<Finding> findings = new ArrayList<>(Checkup.ofNodes(cluster, now));
        findings.addAll(Checkup.ofWaiting(waiting, now));
        findings.addAll(undecided.findings(now));
        findings.sort(Finding.WORST_FIRST);
        Verdict verdict = Report.verdict(findings);
        return new Reading(
                verdict,
                new Document(
                        verdict.name().toLowerCase(Locale.ROOT),
                        cluster.leader(),
                        cluster.nodes(),
                        waiting,
                        undecided,
                        findings.stream().map(Finding::document).toList()),
                text(cluster, waiting, undecided, findings, now, session.invocation()));
    }

    static String text(
            ClusterReading cluster,
            List<Waiting> waiting,
            Undecided undecided,
            List<Finding> findings,
            Instant now,
            Invocation invocation) {
        StringBuilder text = new StringBuilder(Report.headline(cluster) + "\n\n");
        Table nodes = new Table("node", "role", "state", "url");
        cluster.nodes()
                .forEach(node ->
                        nodes.row(node.node(), node.role(), node.state(), Objects.requireNonNullElse(node.url(), "-")));
        text.append(nodes)
                .append("\n")
                .append(inDoubt(cluster, waiting, undecided, now))
                .append(undecided.caveat());
        text.append(Report.findings(findings, invocation));
        return text.append(findings.isEmpty() ? "\n" + calm(waiting).text(invocation) : "")
                .toString();
    }

    private static Next calm(List<Waiting> waiting) {
        return waiting.isEmpty()
                ? Next.of("No action is needed. For details:", "doctor")
                : Next.of(
                        "No action is needed yet: what is in doubt is recent, and normally completes"
                                + " automatically. To see the oldest:",
                        "show",
                        waiting.getFirst().oldest());
    }

    private static String inDoubt(ClusterReading cluster, List<Waiting> waiting, Undecided undecided, Instant now) {
        if (undecided.transactions().isEmpty()) {
            return waiting(cluster, waiting, now);
        }
        return (waiting.isEmpty() ? "" : waiting(cluster, waiting, now) + "\n") + undecided.table(now);
    }

    private static String waiting(ClusterReading cluster, List<Waiting> waiting, Instant now) {
        if (cluster.leader() == null) {
            return "Transactions in doubt can be listed only when there is a leader.\n";
        }
        if (waiting.isEmpty()) {
            return "Nothing is in doubt.\n";
        }
        Table table = new Table("in doubt at", ">branches", ">hazards", ">oldest", "last error");
        waiting.forEach(one -> table.row(
                one.participant(),
                one.branches(),
                one.hazards(),
                Ages.since(one.since(), now),
                Objects.requireNonNullElse(one.lastError(), "-")));
        return table.toString();
    }
}
