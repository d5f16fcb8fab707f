package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.CoordinatorUrls;
import dev.concordat.coordinator.cli.client.Coordinators;
import dev.concordat.coordinator.cli.client.Paragraph;
import dev.concordat.coordinator.cli.client.Probe;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The transactions that have prepared branches and no decision, merged from all nodes: each node knows only the inquiries that it
 * received itself.
 *
 * @param transactions oldest first
 * @param unchecked nodes that are up and did not return their list
 */
record Undecided(List<Transaction> transactions, List<String> unchecked) {

    private static final int OK = 200;
    private static final int SHOWN = 10;

    /**
     * An undecided transaction.
     *
     * @param status {@code unknown}, {@code active} or {@code lost}
     */
    record Transaction(String transaction, String status, Instant createdAt, List<Branch> branches) {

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
                            .toList());
        }
    }

    record Branch(String branch, String participant) {}

    static Undecided read(Coordinators coordinators, ClusterReading cluster) {
        SortedMap<String, Transaction> found = new TreeMap<>();
        List<String> unchecked = new ArrayList<>();
        for (NodeReading node : cluster.nodes()) {
            String url = node.url();
            if (!node.answers() || url == null) {
                continue;
            }
            JsonNode items =
                    items(coordinators, CoordinatorUrls.parse(List.of(url)).getFirst());
            if (items == null) {
                unchecked.add(node.node());
            } else {
                items.valueStream()
                        .map(Undecided::transaction)
                        .forEach(one -> found.merge(one.transaction(), one, Transaction::merge));
            }
        }
        return new Undecided(List.copyOf(found.values()), unchecked);
    }

    private static @Nullable JsonNode items(Coordinators coordinators, URI node) {
        try {
            Probe probe = coordinators.probe(node, "v1/undecided");
            return probe.status() == OK ? probe.json().get("items") : null;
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
                item.path("branches")
                        .valueStream()
                        .map(branch -> new Branch(
                                branch.path("branch").asString(""),
                                branch.path("participant").asString("unnamed")))
                        .toList());
    }

    List<Finding> findings(Instant now) {
        List<Finding> found = new ArrayList<>();
        List<Transaction> lost =
                transactions.stream().filter(Transaction::isLost).toList();
        List<Transaction> open =
                transactions.stream().filter(one -> !one.isLost()).toList();
        if (!open.isEmpty()) {
            found.add(Finding.warning(
                    "undecided",
                    summary(open, now) + " The initiator is still running, has died, or could not deliver its abort.",
                    new Next(
                            "They are aborted when they time out. To release the locks now, abort "
                                    + (open.size() > SHOWN ? "the oldest " + SHOWN : "them")
                                    + "; an initiator that is still running then fails, and nothing is half done:",
                            Stream.concat(
                                            Stream.of("abort"),
                                            open.stream().limit(SHOWN).map(Transaction::transaction))
                                    .toList())));
        }
        if (!lost.isEmpty()) {
            found.add(Finding.warning(
                    "lost",
                    summary(lost, now) + " A restore from a backup may have lost the decision.",
                    Next.of(
                            "List the evidence and the SQL that completes them; name the database of every participant:",
                            "lost",
                            "--database=jdbc:postgresql://HOST:PORT/NAME")));
        }
        return found;
    }

    private static String summary(List<Transaction> some, Instant now) {
        List<Branch> branches =
                some.stream().flatMap(one -> one.branches().stream()).toList();
        return Checkup.count(some.size(), "transaction") + " without a decision, with locks held by "
                + Checkup.count(branches.size(), "prepared branch") + " at " + participants(branches)
                + ". The oldest began " + Ages.since(some.getFirst().createdAt(), now) + " ago.";
    }

    private static String participants(List<Branch> branches) {
        return branches.stream().map(Branch::participant).distinct().sorted().collect(Collectors.joining(", "));
    }

    /** The oldest transactions as a table; empty if there are none. */
    String table(Instant now) {
        Table table = new Table("undecided", ">branches", ">age", "prepared at");
        transactions.stream()
                .limit(SHOWN)
                .forEach(one -> table.row(
                        one.transaction(),
                        one.branches().size(),
                        Ages.since(one.createdAt(), now),
                        participants(one.branches())));
        return transactions.isEmpty() ? "" : table.toString();
    }

    /** Names the nodes that could not be checked; empty if there are none. */
    String caveat() {
        return unchecked.isEmpty()
                ? ""
                : Paragraph.of(
                        "Undecided branches could not be listed at " + String.join(", ", unchecked)
                                + ". Name every node in --coordinator, because the token is sent only to those. Older"
                                + " versions keep no such list.",
                        "");
    }
}
