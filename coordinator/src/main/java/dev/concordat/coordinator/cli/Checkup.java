package dev.concordat.coordinator.cli;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Derives findings from the externally visible state of a cluster. Each finding includes a next step. */
final class Checkup {

    /** The wait after which a branch causes a warning, as in the audit. */
    private static final Duration LONG = Duration.ofSeconds(60);

    private static final Duration SILENT = Duration.ofSeconds(10);
    /** The tolerated clock skew. Clocks are read with one-second precision. */
    private static final Duration APART = Duration.ofSeconds(5);

    private static final Duration REMEMBERED = Duration.ofDays(7);
    private static final long LITTLE_DISK = 1L << 30;
    private static final long MEGABYTE = 1L << 20;
    private static final String ALL_IS_WELL = "ready";

    private Checkup() {}

    /** Returns the findings about the nodes. */
    static List<Finding> ofNodes(ClusterReading cluster, Instant now) {
        List<Finding> found = new ArrayList<>();
        if (cluster.leader() == null) {
            found.add(Finding.violation(
                    "cluster",
                    "There is no leader, so nothing can be decided. Nothing is lost, but locks are held in"
                            + " the meantime.",
                    Next.of("Start the nodes that are down, and fix the network between them: a majority of the"
                            + " voters must be connected.")));
        }
        cluster.nodes().forEach(node -> found.addAll(ofNode(node, cluster.leader(), now)));
        return sorted(found);
    }

    private static List<Finding> ofNode(NodeReading node, @Nullable String leader, Instant now) {
        if (!node.answers()) {
            return List.of(Finding.warning(
                    node.node(),
                    "It does not answer from here" + (node.url() == null ? "" : " at " + node.url()) + ": "
                            + node.silence() + ".",
                    Next.of("Start it with the same concordat.data-dir; if its disk is gone, replace it by a new node"
                            + " (docs/operations.md, Replace a node).")));
        }
        List<Finding> found = new ArrayList<>();
        if (!node.isReady() && node.condition() != null) {
            found.add(ofCondition(node));
        }
        Instant contact = node.lastContactAt();
        if (contact != null
                && contact.plus(SILENT).isBefore(now)
                && !node.node().equals(leader)) {
            found.add(Finding.warning(
                    node.node(),
                    "The leader has had no contact with it for " + Ages.since(contact, now)
                            + ", although it is reachable from here.",
                    Next.of("Check the network between the nodes, on the ports of concordat.raft.address.")));
        }
        return found;
    }

    private static Finding ofCondition(NodeReading node) {
        String text = "It is not ready (" + node.condition() + "): " + node.detail() + ".";
        return switch (Objects.requireNonNullElse(node.condition(), ALL_IS_WELL)) {
            case "starting", "catching-up", "restored" ->
                Finding.note(node.node(), text, Next.of("Wait; this is temporary."));
            case "sick" ->
                Finding.warning(node.node(), text, Next.of("Free space on its disk, or find out why it hangs."));
            case "not-a-member" ->
                Finding.warning(node.node(), text, Next.of("Add it to the cluster, or shut it down."));
            default -> Finding.warning(node.node(), text, Next.of("Check the other nodes and the network."));
        };
    }

    /** Returns the findings about decisions that participants have not acknowledged. */
    static List<Finding> ofWaiting(List<Waiting> waiting, Instant now) {
        List<Finding> found = new ArrayList<>();
        for (Waiting one : waiting) {
            if (one.hazards() > 0) {
                found.add(Finding.violation(
                        one.participant(),
                        count(one.hazards(), "branch")
                                + " there with an outcome that cannot be proven: an operator must check the data.",
                        Next.of("See one, and what to do about it:", "show", one.oldest())));
            } else if (isLong(one, now)) {
                found.add(Finding.warning(
                        one.participant(),
                        count(one.branches(), "branch") + " decided but not executed there, the oldest for "
                                + Ages.since(one.since(), now) + ", with their locks held"
                                + (one.lastError() == null ? "." : ": " + one.lastError() + "."),
                        Next.of("See the oldest, and what to do about it:", "show", one.oldest())));
            }
        }
        return sorted(found);
    }

    static boolean isLong(Waiting waiting, Instant now) {
        return waiting.since().plus(LONG).isBefore(now);
    }

    static String count(int number, String what) {
        return number + " " + what + (number == 1 ? "" : what.endsWith("h") ? "es" : "s");
    }

    /** Returns the findings about the participants' instances. */
    static List<Finding> ofParticipants(List<ParticipantReading> participants, List<Waiting> waiting, Instant now) {
        List<Finding> found = new ArrayList<>();
        for (ParticipantReading one : participants) {
            if (one.up() == 0) {
                found.add(waiting.stream()
                        .filter(owed -> owed.participant().equals(one.participant()))
                        .findFirst()
                        .map(owed -> down(owed, now))
                        .orElseGet(() -> Finding.note(
                                one.participant(),
                                "No instance of it is up.",
                                Next.of("Start it, unless it is meant to be off."))));
            } else if (!one.circuit().equals("closed")) {
                found.add(Finding.warning(
                        one.participant(),
                        "Calls to it fail and are suspended for a while (circuit " + one.circuit() + "), although "
                                + count(one.up(), "instance") + " registered.",
                        Next.of(
                                "Check that the coordinators can reach the URL that it registers. Its log and the last"
                                        + " error of its branches have details:",
                                "list",
                                "--participant=" + one.participant())));
            }
        }
        return sorted(found);
    }

    private static Finding down(Waiting owed, Instant now) {
        return Finding.warning(
                owed.participant(),
                "No instance of it is up, and it owes " + count(owed.branches(), "branch") + ", the oldest for "
                        + Ages.since(owed.since(), now) + ", with their locks held"
                        + (owed.lastError() == null ? "." : ": " + owed.lastError() + "."),
                Next.of(
                        "Start it: it registers automatically and receives its pending decisions. If it cannot be"
                                + " restarted, see the oldest:",
                        "show",
                        owed.oldest()));
    }

    /** Returns the findings that need a thorough survey: clocks, disks, versions, restores and authentication. */
    static List<Finding> ofRest(ClusterReading cluster, Instant now) {
        List<Finding> found = new ArrayList<>();
        found.addAll(clocks(cluster.nodes()));
        cluster.nodes().forEach(node -> {
            Long free = node.diskFree();
            if (free != null && free >= 0 && free < LITTLE_DISK && !"sick".equals(node.condition())) {
                found.add(Finding.note(
                        node.node(),
                        "Its disk has " + free / MEGABYTE + " MB left.",
                        Next.of("Free disk space before it falls below concordat.disk.min-free, where the node rejects"
                                + " new work.")));
            }
        });
        found.addAll(levels(cluster));
        restored(cluster.lostUntil(), now, found);
        found.addAll(Exposure.of(cluster.nodes()));
        return sorted(found);
    }

    private static List<Finding> clocks(List<NodeReading> nodes) {
        List<NodeReading> read = nodes.stream()
                .filter(node -> node.clockAhead() != null)
                .sorted(Comparator.comparing(Checkup::ahead))
                .toList();
        if (read.isEmpty()) {
            return List.of();
        }
        NodeReading slowest = read.getFirst();
        NodeReading fastest = read.getLast();
        Duration apart = ahead(fastest).minus(ahead(slowest));
        if (apart.compareTo(APART) > 0) {
            return List.of(Finding.warning(
                    fastest.node(),
                    "Its clock is " + Ages.text(apart) + " ahead of that of " + slowest.node()
                            + ": deadlines expire early or late after a leader change.",
                    Next.of("Set the clocks by NTP on all machines.")));
        }
        return ahead(slowest).abs().compareTo(APART) > 0
                ? List.of(Finding.note(
                        "this machine",
                        "Its clock differs from the nodes' by "
                                + Ages.text(ahead(slowest).abs()) + "; ages that are shown here are wrong by as much.",
                        Next.of("Set the clocks by NTP.")))
                : List.of();
    }

    private static Duration ahead(NodeReading node) {
        return Objects.requireNonNullElse(node.clockAhead(), Duration.ZERO);
    }

    private static List<Finding> levels(ClusterReading cluster) {
        List<String> behind = cluster.builds().entrySet().stream()
                .filter(node -> node.getValue().featureLevel() <= cluster.activeLevel())
                .map(node -> node.getKey() + " (" + node.getValue().build() + ")")
                .toList();
        boolean mixed = cluster.builds().values().stream().distinct().count() > 1;
        return mixed
                ? List.of(Finding.note(
                        "cluster",
                        "The nodes run different builds; feature level " + cluster.activeLevel() + " is in force"
                                + (behind.isEmpty()
                                        ? "."
                                        : ", and a higher level is blocked by " + String.join(", ", behind) + "."),
                        Next.of("Finish the upgrade: docs/operations.md, Upgrade.")))
                : List.of();
    }

    private static void restored(@Nullable Instant lostUntil, Instant now, List<Finding> found) {
        if (lostUntil != null && lostUntil.plus(REMEMBERED).isAfter(now)) {
            found.add(Finding.note(
                    "cluster",
                    "It was restored from a backup. Decisions of transactions created up to " + lostUntil
                            + " may be lost"
                            + (lostUntil.isAfter(now) ? ", and until then nothing new is begun." : "."),
                    Next.of(
                            "See what is lost, and the SQL that ends it; name the database of every participant:",
                            "lost",
                            "--database=jdbc:postgresql://HOST:PORT/NAME")));
        }
    }

    private static List<Finding> sorted(List<Finding> found) {
        return found.stream().sorted(Finding.WORST_FIRST).toList();
    }
}
