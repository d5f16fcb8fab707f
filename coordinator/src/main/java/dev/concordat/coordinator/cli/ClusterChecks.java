package dev.concordat.coordinator.cli;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Derives findings from the externally visible state of a cluster. Each finding includes a next step. */
final class ClusterChecks {

    /** The wait after which a branch causes a warning, as in the audit. */
    private static final Duration OVERDUE_AFTER = Duration.ofSeconds(60);

    private static final Duration NO_CONTACT_THRESHOLD = Duration.ofSeconds(10);
    /** The tolerated clock skew. Clocks are read with one-second precision. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(5);

    private static final Duration RESTORE_NOTICE_PERIOD = Duration.ofDays(7);
    private static final long LOW_DISK_BYTES = 1L << 30;
    private static final long MEGABYTE = 1L << 20;

    private ClusterChecks() {}

    /** Returns the findings about the nodes. */
    static List<ClusterFinding> checkNodes(ClusterReading cluster, Instant now) {
        List<ClusterFinding> findings = new ArrayList<>();
        if (cluster.leader() == null) {
            findings.add(ClusterFinding.violation(
                    "cluster",
                    "There is no leader, so nothing can be decided. Nothing is lost, but locks are held in"
                            + " the meantime.",
                    NextStep.of("Start the nodes that are down, and fix the network between them: a majority of the"
                            + " voters must be connected.")));
        }
        cluster.nodes().forEach(node -> findings.addAll(checkNode(node, cluster.leader(), now)));
        return sorted(findings);
    }

    private static List<ClusterFinding> checkNode(NodeReading node, @Nullable String leader, Instant now) {
        if (!node.responded()) {
            return List.of(ClusterFinding.warning(
                    node.node(),
                    "It does not answer from here" + (node.url() == null ? "" : " at " + node.url()) + ": "
                            + node.silence() + ".",
                    NextStep.of(
                            "Start it with the same concordat.data-dir; if its disk is gone, replace it by a new node"
                                    + " (docs/operating/cluster.md, Replace a node).")));
        }
        List<ClusterFinding> findings = new ArrayList<>();
        if (!node.isReady() && node.condition() != null) {
            findings.add(conditionFinding(node, node.condition()));
        }
        Instant contact = node.lastContactAt();
        if (contact != null
                && contact.plus(NO_CONTACT_THRESHOLD).isBefore(now)
                && !node.node().equals(leader)) {
            findings.add(ClusterFinding.warning(
                    node.node(),
                    "The leader has had no contact with it for " + Ages.since(contact, now)
                            + ", although it is reachable from here.",
                    NextStep.of("Check the network between the nodes, on the ports of concordat.raft.address.")));
        }
        return List.copyOf(findings);
    }

    private static ClusterFinding conditionFinding(NodeReading node, String condition) {
        String text = "It is not ready (" + condition + "): " + node.detail() + ".";
        return switch (condition) {
            case "starting", "catching-up", "restored" ->
                ClusterFinding.note(node.node(), text, NextStep.of("Wait; this is temporary."));
            case "level-too-low" ->
                ClusterFinding.warning(
                        node.node(), text, NextStep.of("Upgrade or remove the nodes that run an older version."));
            case "sick" ->
                ClusterFinding.warning(
                        node.node(), text, NextStep.of("Free space on its disk, or find out why it hangs."));
            case "not-a-member" ->
                ClusterFinding.warning(node.node(), text, NextStep.of("Add it to the cluster, or shut it down."));
            default -> ClusterFinding.warning(node.node(), text, NextStep.of("Check the other nodes and the network."));
        };
    }

    /** Returns the findings about decisions that participants have not acknowledged. */
    static List<ClusterFinding> checkBacklogs(List<ParticipantBacklog> backlogs, Instant now) {
        List<ClusterFinding> findings = new ArrayList<>();
        for (ParticipantBacklog backlog : backlogs) {
            if (backlog.hazards() > 0) {
                findings.add(ClusterFinding.violation(
                        backlog.participant(),
                        describeHazards(backlog),
                        NextStep.of("See one, and what to do about it:", "show", backlog.oldest())));
            } else if (backlog.since().plus(OVERDUE_AFTER).isBefore(now)) {
                findings.add(ClusterFinding.warning(
                        backlog.participant(),
                        pluralize(backlog.branches(), "branch") + " decided but not executed there, the oldest for "
                                + describeWait(backlog, now),
                        NextStep.of("See the oldest, and what to do about it:", "show", backlog.oldest())));
            }
        }
        return sorted(findings);
    }

    private static String describeHazards(ParticipantBacklog backlog) {
        if (backlog.cancels() == backlog.branches()) {
            return pluralize(backlog.hazards(), "saga step")
                    + " there cannot be cancelled, so earlier steps wait for an operator.";
        }
        return pluralize(backlog.hazards(), "branch") + " there with an outcome that cannot be proven"
                + (backlog.cancels() == 0 ? "" : ", or whose cancel has failed") + ": an operator must check the data.";
    }

    private static String describeWait(ParticipantBacklog backlog, Instant now) {
        String impact = backlog.cancels() == backlog.branches()
                ? ", so the earlier steps of their sagas wait"
                : ", with their locks held";
        String error = backlog.lastError() == null ? "" : ": " + backlog.lastError();
        return Ages.since(backlog.since(), now) + impact + error + ".";
    }

    static String pluralize(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : noun.endsWith("h") ? "es" : "s");
    }

    /** Returns the findings about the participants' instances. */
    static List<ClusterFinding> checkParticipants(
            List<ParticipantReading> participants, List<ParticipantBacklog> backlogs, Instant now) {
        List<ClusterFinding> findings = new ArrayList<>();
        for (ParticipantReading participant : participants) {
            if (participant.up() == 0) {
                findings.add(backlogs.stream()
                        .filter(backlog -> backlog.participant().equals(participant.participant()))
                        .findFirst()
                        .map(backlog -> participantDownFinding(backlog, now))
                        .orElseGet(() -> ClusterFinding.note(
                                participant.participant(),
                                "No instance of it is up.",
                                NextStep.of("Start it, unless it is meant to be off."))));
            } else if (!participant.circuit().equals("closed")) {
                findings.add(ClusterFinding.warning(
                        participant.participant(),
                        "Calls to it fail and are suspended for a while (circuit " + participant.circuit()
                                + "), although " + pluralize(participant.up(), "instance") + " registered.",
                        NextStep.of(
                                "Check that the coordinators can reach the URL that it registers. Its log and the last"
                                        + " error of its branches have details:",
                                "list",
                                "--participant=" + participant.participant())));
            }
        }
        return sorted(findings);
    }

    private static ClusterFinding participantDownFinding(ParticipantBacklog backlog, Instant now) {
        return ClusterFinding.warning(
                backlog.participant(),
                "No instance of it is up, and it owes " + pluralize(backlog.branches(), "branch") + ", the oldest for "
                        + describeWait(backlog, now),
                NextStep.of(
                        "Start it: it registers automatically and receives its pending decisions. If it is frozen, stop it first."
                                + " If it cannot be" + " restarted, see the oldest:",
                        "show",
                        backlog.oldest()));
    }

    /** Returns the findings that need a thorough survey: clocks, disks, versions, restores and authentication. */
    static List<ClusterFinding> checkEnvironment(ClusterReading cluster, Instant now) {
        List<ClusterFinding> findings = new ArrayList<>(checkClocks(cluster.nodes()));
        cluster.nodes().forEach(node -> {
            Long free = node.diskFree();
            if (free != null && free >= 0 && free < LOW_DISK_BYTES && !"sick".equals(node.condition())) {
                findings.add(ClusterFinding.note(
                        node.node(),
                        "Its disk has " + free / MEGABYTE + " MB left.",
                        NextStep.of(
                                "Free disk space before it falls below concordat.disk.min-free, where the node rejects"
                                        + " new work.")));
            }
        });
        findings.addAll(checkVersions(cluster));
        checkRestore(cluster.lostUntil(), now, findings);
        findings.addAll(SecurityChecks.check(cluster.nodes()));
        return sorted(findings);
    }

    private static List<ClusterFinding> checkClocks(List<NodeReading> nodes) {
        List<NodeReading> byOffset = nodes.stream()
                .filter(node -> node.clockAhead() != null)
                .sorted(Comparator.comparing(ClusterChecks::clockOffset))
                .toList();
        if (byOffset.isEmpty()) {
            return List.of();
        }
        NodeReading slowest = byOffset.getFirst();
        NodeReading fastest = byOffset.getLast();
        Duration skew = clockOffset(fastest).minus(clockOffset(slowest));
        if (skew.compareTo(MAX_CLOCK_SKEW) > 0) {
            return List.of(ClusterFinding.warning(
                    fastest.node(),
                    "Its clock is " + Ages.format(skew) + " ahead of that of " + slowest.node()
                            + ": deadlines expire early or late after a leader change.",
                    NextStep.of("Set the clocks by NTP on all machines.")));
        }
        return clockOffset(slowest).abs().compareTo(MAX_CLOCK_SKEW) > 0
                ? List.of(ClusterFinding.note(
                        "this machine",
                        "Its clock differs from the nodes' by "
                                + Ages.format(clockOffset(slowest).abs())
                                + "; ages that are shown here are wrong by as much.",
                        NextStep.of("Set the clocks by NTP.")))
                : List.of();
    }

    private static Duration clockOffset(NodeReading node) {
        return Objects.requireNonNullElse(node.clockAhead(), Duration.ZERO);
    }

    private static List<ClusterFinding> checkVersions(ClusterReading cluster) {
        List<String> behind = cluster.builds().entrySet().stream()
                .filter(node -> node.getValue().featureLevel() <= cluster.activeLevel())
                .map(node -> node.getKey() + " (" + node.getValue().build() + ")")
                .toList();
        boolean mixed = cluster.builds().values().stream().distinct().count() > 1;
        return mixed
                ? List.of(ClusterFinding.note(
                        "cluster",
                        "The nodes run different builds; feature level " + cluster.activeLevel() + " is in force"
                                + (behind.isEmpty()
                                        ? "."
                                        : ", and a higher level is blocked by " + String.join(", ", behind) + "."),
                        NextStep.of("Finish the upgrade: docs/operating/upgrading.md, The rolling upgrade.")))
                : List.of();
    }

    private static void checkRestore(@Nullable Instant lostUntil, Instant now, List<ClusterFinding> findings) {
        if (lostUntil != null && lostUntil.plus(RESTORE_NOTICE_PERIOD).isAfter(now)) {
            findings.add(ClusterFinding.note(
                    "cluster",
                    "It was restored from a backup. Decisions of transactions created up to " + lostUntil
                            + " may be lost"
                            + (lostUntil.isAfter(now) ? ", and until then nothing new is begun." : "."),
                    NextStep.of(
                            "See what is lost, and the SQL that ends it; name the database of every participant:",
                            "lost",
                            "--database=jdbc:postgresql://HOST:PORT/NAME")));
        }
    }

    private static List<ClusterFinding> sorted(List<ClusterFinding> findings) {
        return findings.stream().sorted(ClusterFinding.WORST_FIRST).toList();
    }
}
