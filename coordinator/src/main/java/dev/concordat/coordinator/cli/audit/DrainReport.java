package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.DatabaseReading;
import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.ClusterClient;
import dev.concordat.coordinator.cli.client.CoordinatorResponse;
import dev.concordat.coordinator.cli.client.Printable;
import dev.concordat.coordinator.cli.client.TransactionReader;
import dev.concordat.protocol.TransactionView;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/**
 * Whether a cluster has finished draining.
 *
 * @param remaining what still depends on the cluster; empty if it is drained
 * @param databases the number of databases that were checked
 */
record DrainReport(String cluster, List<String> remaining, int databases) {

    private static final int NOT_FOUND = 404;

    /** Reads the databases first: a branch that is finished afterwards was decided, which the cluster then shows. */
    static DrainReport read(
            String cluster, Duration quiet, List<DatabaseReader> databases, ClusterClient clusterClient, Instant now) {
        List<String> remaining = new ArrayList<>();
        for (DatabaseReader database : databases) {
            DatabaseReading reading = database.readByIds(List.of());
            reading.prepared().stream()
                    .filter(branch -> branch.cluster().equals(cluster))
                    .collect(Collectors.groupingBy(
                            branch -> branch.messages() == null ? "branches prepared" : "branches with held messages",
                            TreeMap::new,
                            Collectors.counting()))
                    .forEach((kind, count) -> remaining.add(kind + " in " + reading.database() + ": " + count));
            remaining.addAll(reading.gaps());
        }
        for (String status : List.of("active", "committing", "aborting")) {
            newest(clusterClient, "&status=" + status)
                    .ifPresent(view -> remaining.add("transactions are " + status + ", such as " + view.transaction()));
        }
        newest(clusterClient, "")
                .filter(view -> view.createdAt().isAfter(now.minus(quiet)))
                .ifPresent(view -> remaining.add("a transaction began at " + view.createdAt() + ", within the last "
                        + quiet.toSeconds()
                        + " s; check that all initiators have concordat.coordinator.clusters." + cluster
                        + ".draining=true"));
        firstLock(clusterClient)
                .ifPresent(name -> remaining.add("locks are held or waited for, such as '" + name + "'"));
        clusterClient.urls().forEach(node -> undecided(clusterClient, node).ifPresent(remaining::add));
        return new DrainReport(cluster, remaining, databases.size());
    }

    private static Optional<TransactionView> newest(ClusterClient clusterClient, String query) {
        CoordinatorResponse page = clusterClient.get("v1/transactions?limit=1" + query, "items");
        return page.result().path("items").valueStream().findFirst().map(TransactionReader::view);
    }

    /** A timed lock belongs to no transaction. A version without locks returns 404. */
    private static Optional<String> firstLock(ClusterClient clusterClient) {
        CoordinatorResponse page = clusterClient.get("v1/locks?limit=1", "items");
        if (page.isProblem() && page.status() != NOT_FOUND) {
            throw page.failure();
        }
        return page.body()
                .path("items")
                .valueStream()
                .findFirst()
                .map(lock -> lock.path("name").asString(""));
    }

    /** Each node knows only the inquiries that it received itself. */
    private static Optional<String> undecided(ClusterClient clusterClient, URI node) {
        // Participants cannot inquire at a node that is down either.
        return clusterClient
                .tryProbe(node, "v1/undecided")
                .map(response -> response.json().path("branches").asLong(0))
                .filter(branches -> branches != 0)
                .map(branches -> "undecided branches that participants inquire about at " + node + ": " + branches);
    }

    Verdict verdict() {
        return remaining.isEmpty() ? Verdict.CLEAN : Verdict.WARNINGS;
    }

    String text() {
        if (!remaining.isEmpty()) {
            return "Cluster " + cluster + " is not drained yet:\n"
                    + remaining.stream()
                            .map(line -> "  " + Printable.of(line) + "\n")
                            .collect(Collectors.joining());
        }
        return "Cluster " + cluster + " is drained. Remove it from the services' configuration, then stop its nodes.\n"
                + (databases == 0
                        ? "No database was checked, so a branch of a participant that is down would be missed; add --database.\n"
                        : "");
    }

    String json() {
        var root = JsonMapper.shared()
                .createObjectNode()
                .put("cluster", cluster)
                .put("drained", remaining.isEmpty())
                .put("databases", databases);
        remaining.forEach(root.putArray("remaining")::add);
        return root.toPrettyString();
    }
}
