package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.judgement.Verdict;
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

    private static final String NOT_SEEN =
            "This command does not read the participants' databases. To check them for partial"
                    + " commits, run the audit:";

    /** The JSON output. */
    record Document(String verdict, List<Finding.Document> findings) {}

    @Override
    public Verdict run(Session session) {
        ClusterReading cluster = Survey.of(session.coordinators(), true);
        Instant now = session.now();
        List<Finding> findings = new ArrayList<>(Checkup.ofNodes(cluster, now));
        findings.addAll(Checkup.ofRest(cluster, now));
        if (cluster.leader() != null) {
            List<Waiting> owed = Waiting.of(session.transactions().owed().views());
            List<Finding> waiting = Checkup.ofWaiting(owed, now);
            findings.addAll(waiting);
            Checkup.ofParticipants(participants(session), owed, now).stream()
                    .filter(finding ->
                            waiting.stream().noneMatch(other -> other.subject().equals(finding.subject())))
                    .forEach(findings::add);
        }
        Undecided undecided = Undecided.read(session.coordinators(), cluster);
        findings.addAll(undecided.findings(now));
        findings.sort(Finding.WORST_FIRST);
        Verdict verdict = Report.verdict(findings);
        session.print(
                new Document(
                        verdict.name().toLowerCase(Locale.ROOT),
                        findings.stream().map(Finding::document).toList()),
                () -> Report.headline(cluster) + "\n" + Report.findings(findings, session.invocation())
                        + "\n" + summary(verdict) + "\n" + undecided.caveat()
                        + Next.of(NOT_SEEN, "audit", "--database=jdbc:postgresql://HOST:PORT/NAME")
                                .text(session.invocation()));
        return verdict;
    }

    private static String summary(Verdict verdict) {
        return switch (verdict) {
            case CLEAN -> "Nothing is wrong.";
            case WARNINGS -> "Needs attention.";
            case VIOLATIONS -> "Something is broken.";
        };
    }

    private static List<ParticipantReading> participants(Session session) {
        var answer = session.coordinators().get("v1/participants", "participants");
        if (answer.isProblem()) {
            throw answer.failure();
        }
        return answer.body()
                .path("participants")
                .valueStream()
                .map(DoctorCommand::participant)
                .toList();
    }

    private static ParticipantReading participant(JsonNode node) {
        JsonNode instances = node.path("instances");
        long up = instances
                .valueStream()
                .filter(instance -> instance.path("up").asBoolean(false))
                .count();
        return new ParticipantReading(
                node.path("participant").asString(""),
                instances.size(),
                (int) up,
                node.path("inDoubt").asInt(0),
                node.path("circuit").asString("closed").toLowerCase(Locale.ROOT));
    }
}
