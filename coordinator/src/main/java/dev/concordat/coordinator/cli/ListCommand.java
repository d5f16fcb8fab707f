package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Paragraph;
import dev.concordat.coordinator.cli.client.TransactionReader;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.internal.DisplayNames;
import dev.concordat.protocol.internal.DurationText;
import dev.concordat.protocol.internal.UserInput;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** Lists one page of transactions. */
@Command(name = "list", description = "list transactions, newest first; all given criteria must match")
final class ListCommand implements ShellCommand {

    private static final String LABEL_NOT_FOUND =
            "A label must match as a whole. Older transactions are in the history, if one is"
                    + " kept: search in the console. An early abort has no record: search the log of the service that began it.";

    private static final int DEFAULT_LIMIT = 50;

    @Option(
            names = "--status",
            paramLabel = "STATUS",
            description = "active, suspended, committing, committed, aborting or aborted")
    private @Nullable String status;

    @Option(names = "--participant", paramLabel = "NAME", description = "with a branch of this participant")
    private @Nullable String participant;

    @Option(names = "--name", paramLabel = "NAME", description = "with exactly this name")
    private @Nullable String name;

    @Option(names = "--label", paramLabel = "TEXT", description = "with this business key, in any case")
    private @Nullable String label;

    @Option(names = "--older-than", paramLabel = "DURATION", description = "such as 90s, 5m, 2h or PT5M")
    private @Nullable String olderThan;

    @Option(names = "--limit", paramLabel = "NUMBER", description = "maximum number of results, up to 500 (50)")
    private @Nullable String limit;

    @Option(names = "--after", paramLabel = "ID", description = "the page after this transaction")
    private @Nullable String after;

    @Override
    public Verdict run(Session session) {
        JsonNode page = page(session);
        List<TransactionView> views =
                page.path("items").valueStream().map(TransactionReader::view).toList();
        String next = page.path("next").asString("");
        session.print(
                page, () -> withOpen(text(views, session.now()), views, open(session)) + hints(views, next, session));
        return Verdict.CLEAN;
    }

    private record Item(String cluster, JsonNode json, TransactionView view) {}

    /**
     * The JSON output for several clusters.
     *
     * @param unreadable why the list lacks the transactions of these clusters
     */
    record MergedPage(
            List<JsonNode> items,
            @Nullable String next,
            @Nullable Map<String, String> unreadable) {}

    /** Merges the clusters' pages. Ids sort by time, so one {@code --after} continues all of them. */
    @Override
    public Verdict run(Sessions sessions) {
        Sessions.Results<JsonNode> pages = sessions.queryAll(this::page);
        List<Item> all = new ArrayList<>();
        pages.values()
                .forEach((cluster, page) -> page.path("items")
                        .forEach(item -> all.add(new Item(cluster, item, TransactionReader.view(item)))));
        all.sort(Comparator.comparing((Item item) -> item.view().transaction()).reversed());
        // Beyond the end of a cluster's page, its older transactions would be missing from the merged list.
        String end = pages.values().values().stream()
                .map(page -> page.path("next").asString(""))
                .max(Comparator.naturalOrder())
                .orElse("");
        List<Item> items = all.stream()
                .filter(item -> item.view().transaction().compareTo(end) >= 0)
                .limit(limit == null ? DEFAULT_LIMIT : Integer.parseInt(limit.strip()))
                .toList();
        String next = items.size() < all.size() && !items.isEmpty()
                ? items.getLast().view().transaction()
                : end;
        List<TransactionView> views = items.stream().map(Item::view).toList();
        Session overall = sessions.overall();
        overall.print(
                new MergedPage(
                        items.stream()
                                .<JsonNode>map(item -> Session.withClusterField(item.cluster(), item.json()))
                                .toList(),
                        next.isEmpty() ? null : next,
                        pages.failures().isEmpty() ? null : pages.failures()),
                () -> withOpen(
                                table(items, overall.now()),
                                views,
                                String.join(
                                        "",
                                        sessions.queryAll(this::open).values().values()))
                        + pages.failureText()
                        + hints(views, next, overall));
        return pages.failures().isEmpty() ? Verdict.CLEAN : Verdict.WARNINGS;
    }

    private static String table(List<Item> items, Instant now) {
        boolean labelled = items.stream().anyMatch(item -> item.view().label() != null);
        Table table = Table.uncut(withColumns(labelled, "transaction", "cluster"));
        items.forEach(item ->
                table.addRow(withCells(item.view(), labelled, now, item.view().transaction(), item.cluster())));
        return items.isEmpty() ? text(List.of(), now) : table.toString();
    }

    private static String[] withColumns(boolean labelled, String... first) {
        return Stream.concat(
                        Stream.of(first),
                        Stream.of("status", ">age", ">branches", "waits for", "name", "initiator", "label", "reason")
                                .filter(column -> labelled || !column.equals("label")))
                .toArray(String[]::new);
    }

    private static Object[] withCells(TransactionView view, boolean labelled, Instant now, String... first) {
        String initiator = Objects.requireNonNullElse(view.initiator(), "");
        String reason = Objects.requireNonNullElse(view.cause(), "");
        String name = Objects.requireNonNullElse(view.name(), "");
        String label = Objects.requireNonNullElse(view.label(), "");
        List<Object> cells = new ArrayList<>(List.of(first));
        Collections.addAll(
                cells,
                TransactionText.status(view),
                Ages.since(view.createdAt(), now),
                view.branches().size(),
                Table.cut(waitsFor(view)),
                Table.cut(orDash(name, initiator + label + reason)),
                orDash(initiator, label + reason));
        if (labelled) {
            cells.add(orDash(label, reason));
        }
        cells.add(reason);
        return cells.toArray();
    }

    /** A script that splits a row at spaces would take the next cell for an empty one. */
    private static String orDash(String cell, String laterCells) {
        return cell.isEmpty() && !laterCells.isEmpty() ? "-" : cell;
    }

    /** Adds the open transactions, or says where else to look for a label that was not found. */
    private String withOpen(String table, List<TransactionView> views, String open) {
        if (label == null || !views.isEmpty()) {
            return table + open;
        }
        return open.isEmpty() ? table + "\n" + Paragraph.of(LABEL_NOT_FOUND, "") : open.stripLeading();
    }

    /** The log has no record of a service's open transaction, so a search by label also reads the services' reports. */
    private String open(Session session) {
        String wanted = label == null ? null : DisplayNames.label(UserInput.unquote(label));
        if (wanted == null || after != null || (status != null && !status.equalsIgnoreCase("active"))) {
            return "";
        }
        return UndecidedTransactions.read(session.coordinators(), ClusterSurvey.of(session.coordinators(), false))
                .transactions()
                .stream()
                .filter(open -> open.status().equals("unknown") && wanted.equalsIgnoreCase(open.label()))
                .map(open -> "\nStill open: " + open.transaction() + ", " + open.describe(session.now()) + ".\n")
                .collect(Collectors.joining());
    }

    private JsonNode page(Session session) {
        return session.coordinators().get("v1/transactions" + query(), "items").result();
    }

    private String query() {
        List<String> parts = new ArrayList<>();
        add(parts, "status", status == null ? null : status.toLowerCase(Locale.ROOT));
        add(parts, "participant", participant);
        add(parts, "name", name);
        add(parts, "label", label);
        add(parts, "olderThan", olderThan == null ? null : duration(olderThan));
        add(parts, "limit", limit);
        add(parts, "after", after);
        return parts.isEmpty() ? "" : "?" + String.join("&", parts);
    }

    private static void add(List<String> parts, String parameter, @Nullable String value) {
        if (value != null) {
            parts.add(parameter + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8));
        }
    }

    /** Converts to ISO-8601, which coordinators of every version accept. */
    static String duration(String text) {
        try {
            return DurationText.parse(text).toString();
        } catch (IllegalArgumentException malformed) {
            throw new ClientFailure(
                    "--older-than=" + text + " is not a duration", "Write it with its unit, such as 90s, 5m or 2h");
        }
    }

    private static String text(List<TransactionView> transactions, Instant now) {
        if (transactions.isEmpty()) {
            return "No transaction matches.\n";
        }
        boolean labelled = transactions.stream().anyMatch(view -> view.label() != null);
        Table table = Table.uncut(withColumns(labelled, "transaction"));
        transactions.forEach(view -> table.addRow(withCells(view, labelled, now, view.transaction())));
        return table.toString();
    }

    private static String waitsFor(TransactionView view) {
        if (view.decision() == null) {
            return view.suspendedAt() == null ? "its decision" : "its resumption";
        }
        String open = view.branches().stream()
                .filter(ParticipantBacklog::isAwaited)
                .map(branch -> branch.participant() + (ParticipantBacklog.isHazard(branch) ? " (HAZARD)" : ""))
                .distinct()
                .collect(Collectors.joining(", "));
        return open.isEmpty() ? "-" : open;
    }

    private String hints(List<TransactionView> views, String next, Session session) {
        List<NextStep> steps = new ArrayList<>();
        views.stream()
                .filter(view ->
                        view.branches().stream().anyMatch(ParticipantBacklog::isOpen) && view.decision() != null)
                .reduce((newer, older) -> older)
                .ifPresent(view -> steps.add(NextStep.of(
                        "See the oldest waiting transaction, and what to do about it:", "show", view.transaction())));
        if (!next.isEmpty()) {
            List<String> nextPageCommand = new ArrayList<>(List.of("list"));
            addOption(nextPageCommand, "status", status);
            addOption(nextPageCommand, "participant", participant);
            addOption(nextPageCommand, "name", name);
            addOption(nextPageCommand, "label", label);
            addOption(nextPageCommand, "older-than", olderThan);
            addOption(nextPageCommand, "limit", limit);
            nextPageCommand.add("--after=" + next);
            steps.add(new NextStep("There are more:", nextPageCommand));
        }
        return steps.isEmpty() ? "" : NextStep.formatAll(steps, session.invocation());
    }

    private static void addOption(List<String> arguments, String option, @Nullable String value) {
        if (value != null) {
            arguments.add("--" + option + "=" + value);
        }
    }
}
