package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Verdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/** Runs all checks that are possible from outside the cluster. */
@Command(
        name = "doctor",
        description = {
            "list all problems and what to do about them",
            "Checks nodes, leader, builds, disks, clocks, participants, stuck transactions, restores"
                    + " and authentication."
        })
final class DoctorCommand implements ShellCommand {

    private static final String AUDIT_HINT =
            "This command does not read the participants' databases. To check them for partial"
                    + " commits, run the audit:";

    /** The JSON output. */
    record Document(String verdict, List<ClusterFinding.Document> findings) {}

    @Override
    public Verdict run(Session session) {
        ClusterReading cluster = ClusterSurvey.of(session.coordinators(), true);
        Instant now = session.now();
        List<ClusterFinding> findings = new ArrayList<>(ClusterChecks.checkNodes(cluster, now));
        findings.addAll(ClusterChecks.checkEnvironment(cluster, now));
        if (cluster.leader() != null) {
            List<ParticipantBacklog> backlogs =
                    ParticipantBacklog.of(session.transactions().undelivered().views());
            List<ClusterFinding> backlogFindings = ClusterChecks.checkBacklogs(backlogs, now);
            findings.addAll(backlogFindings);
            JsonNode participants = session.coordinators()
                    .get("v1/participants", "participants")
                    .result()
                    .path("participants");
            findings.addAll(SilentInstances.findings(participants, session.transactions()::aborted, now));
            ClusterChecks.checkParticipants(
                            participants
                                    .valueStream()
                                    .map(DoctorCommand::participant)
                                    .toList(),
                            backlogs,
                            now)
                    .stream()
                    .filter(clusterFinding -> backlogFindings.stream()
                            .noneMatch(other -> other.subject().equals(clusterFinding.subject())))
                    .forEach(findings::add);
        }
        UndecidedTransactions undecidedTransactions = UndecidedTransactions.read(session.coordinators(), cluster);
        findings.addAll(undecidedTransactions.findings(now));
        findings.sort(ClusterFinding.WORST_FIRST);
        Verdict verdict = ClusterReport.verdict(findings);
        session.print(
                new Document(
                        verdict.name().toLowerCase(Locale.ROOT),
                        findings.stream().map(ClusterFinding::document).toList()),
                () -> ClusterReport.headline(cluster) + "\n" + ClusterReport.findings(findings, session.invocation())
                        + "\n" + verdict.summary() + ".\n" + undecidedTransactions.caveat()
                        + NextStep.of(AUDIT_HINT, "audit", "--database=jdbc:postgresql://HOST:PORT/NAME")
                                .text(session.invocation()));
        return verdict;
    }

    private static ParticipantReading participant(JsonNode node) {
        long up = node.path("instances")
                .valueStream()
                .filter(instance -> instance.path("up").asBoolean(false))
                .count();
        return new ParticipantReading(
                node.path("participant").asString(""),
                (int) up,
                node.path("circuit").asString("closed").toLowerCase(Locale.ROOT));
    }
}
