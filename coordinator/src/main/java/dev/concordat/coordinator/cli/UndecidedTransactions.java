package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.ClusterClient;
import dev.concordat.coordinator.cli.client.CoordinatorUrls;
import dev.concordat.coordinator.cli.client.Paragraph;
import dev.concordat.coordinator.cli.client.Printable;
import dev.concordat.coordinator.cli.client.ProbeResponse;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The transactions that hold locks and have no decision, merged from all nodes: each node knows only the inquiries that it
 * received itself.
 *
 * @param transactions oldest first
 * @param unchecked nodes that are up and did not return their list
 */
record UndecidedTransactions(List<Transaction> transactions, List<String> unchecked) {

    private static final int OK = 200;
    private static final int MAX_SHOWN = 10;

    /**
     * An undecided transaction.
     *
     * @param status {@code unknown}, {@code active} or {@code lost}
     */
    record Transaction(
            String transaction,
            String status,
            Instant createdAt,
            List<BranchRef> branches,
            @Nullable String initiator,
            @Nullable String name,
            List<String> holders,
            @Nullable String label) {

        String begunBy() {
            return name == null
                    ? "an unknown method"
                    : Printable.of(name
                            + (label == null ? "" : " [" + label + "]")
                            + (initiator == null ? "" : " in " + initiator));
        }

        /** Names the holders, and the other participants that inquire. */
        String heldAt() {
            Stream<String> others = branches.stream()
                    .map(BranchRef::participant)
                    .filter(participant -> holders.stream().noneMatch(holder -> holder.startsWith(participant + "/")));
            String all =
                    Stream.concat(holders.stream(), others).distinct().sorted().collect(Collectors.joining(", "));
            return all.isEmpty() ? "no known instance" : Printable.of(all);
        }

        String describe(Instant now) {
            return "begun by " + begunBy() + " " + Ages.since(createdAt, now) + " ago, held at " + heldAt();
        }

        boolean isLost() {
            return status.equals("lost");
        }

        private Transaction merge(Transaction other) {
            return new Transaction(
                    transaction,
                    status,
                    createdAt,
                    Stream.concat(branches.stream(), other.branches.stream())
                            .distinct()
                            .toList(),
                    name == null ? other.initiator : initiator,
                    name == null ? other.name : name,
                    Stream.concat(holders.stream(), other.holders.stream())
                            .distinct()
                            .toList(),
                    label == null ? other.label : label);
        }
    }

    record BranchRef(String branch, String participant) {

        static BranchRef of(JsonNode branch) {
            return new BranchRef(
                    branch.path("branch").asString(""),
                    branch.path("participant").asString("unnamed"));
        }
    }

    static UndecidedTransactions read(ClusterClient clusterClient, ClusterReading cluster) {
        SortedMap<String, Transaction> byId = new TreeMap<>();
        List<String> unchecked = new ArrayList<>();
        for (NodeReading node : cluster.nodes()) {
            String url = node.url();
            if (!node.responded() || url == null) {
                continue;
            }
            JsonNode items = items(clusterClient, CoordinatorUrls.parse(url).getFirst());
            if (items == null) {
                unchecked.add(node.node());
            } else {
                items.valueStream()
                        .map(UndecidedTransactions::transaction)
                        .forEach(entry -> byId.merge(entry.transaction(), entry, Transaction::merge));
            }
        }
        return new UndecidedTransactions(List.copyOf(byId.values()), unchecked);
    }

    private static @Nullable JsonNode items(ClusterClient clusterClient, URI node) {
        try {
            ProbeResponse probeResponse = clusterClient.probe(node, "v1/undecided");
            return probeResponse.status() == OK ? probeResponse.json().get("items") : null;
        } catch (IOException | ClientFailure unreachable) {
            return null;
        }
    }

    /** Validates the id, which becomes part of a command to copy. */
    private static Transaction transaction(JsonNode item) {
        TransactionId id = TransactionId.parse(item.path("transaction").asString(""));
        return new Transaction(
                id.value(),
                item.path("status").asString(""),
                id.createdAt(),
                item.path("branches").valueStream().map(BranchRef::of).toList(),
                item.path("initiator").stringValue(null),
                item.path("name").stringValue(null),
                item.path("holders").valueStream().map(JsonNode::asString).toList(),
                item.path("label").stringValue(null));
    }

    /** Returns the transaction if any node lists it, and its decision cannot have been lost. */
    static Optional<Transaction> find(ClusterClient clusterClient, TransactionId id) {
        return read(clusterClient, ClusterSurvey.of(clusterClient, false)).transactions.stream()
                .filter(entry -> entry.transaction().equals(id.value()) && !entry.isLost())
                .findFirst();
    }

    List<ClusterFinding> findings(Instant now) {
        List<ClusterFinding> findings = new ArrayList<>();
        List<Transaction> lost =
                transactions.stream().filter(Transaction::isLost).toList();
        List<Transaction> open =
                transactions.stream().filter(entry -> !entry.isLost()).toList();
        if (!open.isEmpty()) {
            findings.add(ClusterFinding.warning(
                    "undecided",
                    summary(open, now) + " The initiator is still running, has died, or could not deliver its abort.",
                    new NextStep(
                            "They are aborted when they time out. To release the locks now, abort "
                                    + (open.size() > MAX_SHOWN ? "the oldest " + MAX_SHOWN : "them")
                                    + "; an initiator that is still running then fails, and nothing is half done:",
                            Stream.concat(
                                            Stream.of("abort"),
                                            open.stream().limit(MAX_SHOWN).map(Transaction::transaction))
                                    .toList())));
        }
        if (!lost.isEmpty()) {
            findings.add(ClusterFinding.warning(
                    "lost",
                    summary(lost, now)
                            + " The decision may have been lost, with an earlier log or in a restore from a backup.",
                    NextStep.of(
                            "List the evidence and the SQL that completes them; name the database of every participant:",
                            "lost",
                            "--database=jdbc:postgresql://HOST:PORT/NAME")));
        }
        return findings;
    }

    private static String summary(List<Transaction> entries, Instant now) {
        String inquirers = entries.stream()
                .flatMap(entry -> entry.branches().stream())
                .map(BranchRef::participant)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        return ClusterChecks.pluralize(entries.size(), "transaction") + " without a decision"
                + (inquirers.isEmpty() ? "" : ", with branches at " + inquirers)
                + (entries.size() > MAX_SHOWN ? ". The oldest: " : ": ")
                + entries.stream()
                        .limit(MAX_SHOWN)
                        .map(entry -> entry.transaction() + ", " + entry.describe(now))
                        .collect(Collectors.joining("; "))
                + ".";
    }

    /** The oldest transactions as a table; empty if there are none. */
    String table(Instant now) {
        Table table = new Table("undecided", ">branches", ">age", "held at", "begun by");
        transactions.stream()
                .limit(MAX_SHOWN)
                .forEach(entry -> table.addRow(
                        entry.transaction(),
                        entry.branches().size(),
                        Ages.since(entry.createdAt(), now),
                        entry.heldAt(),
                        entry.begunBy()));
        return transactions.isEmpty() ? "" : table.toString();
    }

    /** Names the nodes that could not be checked; empty if there are none. */
    String caveat() {
        return unchecked.isEmpty()
                ? ""
                : Paragraph.of(
                        "Undecided branches could not be listed at " + String.join(", ", unchecked)
                                + ". Name every node in --coordinator, because the token is sent only to those.",
                        "");
    }
}
