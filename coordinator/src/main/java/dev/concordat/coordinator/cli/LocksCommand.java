package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.CoordinatorResponse;
import dev.concordat.coordinator.cli.client.Paragraph;
import dev.concordat.coordinator.cli.client.Printable;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists one page of locks with their holders and waiters, and the recent deadlocks. */
@Command(name = "locks", description = "list the locks with their holders and waiters, and recent deadlocks")
final class LocksCommand implements ShellCommand {

    private static final int PAGE_SIZE = 500;

    @Option(names = "--after", paramLabel = "NAME", description = "the page after this lock")
    private @Nullable String after;

    @Override
    public Verdict run(Session session) {
        String query = after == null ? "" : "&after=" + URLEncoder.encode(after, StandardCharsets.UTF_8);
        String path = "v1/locks?limit=" + PAGE_SIZE + query;
        ObjectNode page = session.coordinators().get(path, "items").result().asObject();
        JsonNode deadlocks = deadlocks(session);
        if (deadlocks != null) {
            page.set("deadlocks", deadlocks);
        }
        session.print(page, () -> text(page, session) + deadlockText(deadlocks, session.now()));
        return Verdict.CLEAN;
    }

    /** Returns null if they are not available: only a leader has them. */
    private static @Nullable JsonNode deadlocks(Session session) {
        try {
            CoordinatorResponse response = session.coordinators().get("v1/deadlocks", "items");
            return response.isProblem() ? null : response.body().path("items");
        } catch (ClientFailure noLeader) {
            return null;
        }
    }

    private static String deadlockText(@Nullable JsonNode deadlocks, Instant now) {
        if (deadlocks == null) {
            return "\nRecent deadlocks are not available.\n";
        }
        StringBuilder text = new StringBuilder(deadlocks.isEmpty() ? "" : "\nRecent deadlocks:\n");
        for (JsonNode deadlock : deadlocks) {
            String line = Ages.since(instant(deadlock, "at"), now) + " ago, aborted "
                    + deadlock.path("victim").asString("") + ": "
                    + deadlock.path("cycle").asString("");
            text.append(Paragraph.of(Printable.of(line), "  "));
        }
        return text.toString();
    }

    private static String text(JsonNode page, Session session) {
        if (page.path("items").isEmpty()) {
            return "No lock is held.\n";
        }
        Instant now = session.now();
        Table table = new Table("lock", "state", "holder or transaction", "owner", ">token", ">for", ">ends in");
        for (JsonNode lock : page.path("items")) {
            table.addRow(
                    lock.path("name").asString(""),
                    lock.has("token") ? "held" : "reserved",
                    holderOrTransaction(lock),
                    lock.path("owner").asString("-"),
                    lock.has("token") ? lock.path("token").asLong() : "-",
                    lock.has("acquiredAt") ? Ages.since(instant(lock, "acquiredAt"), now) : "-",
                    lock.has("expiresAt") ? Ages.since(now, instant(lock, "expiresAt")) : "-");
            for (JsonNode waiter : lock.path("waiters")) {
                table.addRow(
                        "",
                        "waiting",
                        holderOrTransaction(waiter),
                        "",
                        "",
                        Ages.since(instant(waiter, "since"), now),
                        Ages.since(now, instant(waiter, "until")));
            }
        }
        String next = page.path("next").asString("");
        return table
                + (next.isEmpty()
                        ? ""
                        : NextStep.formatAll(
                                List.of(NextStep.of("There are more locks.", "locks", "--after=" + next)),
                                session.invocation()));
    }

    private static String holderOrTransaction(JsonNode view) {
        return view.path("holder").asString(view.path("transaction").asString("-"));
    }

    private static Instant instant(JsonNode view, String field) {
        return Instant.parse(view.path(field).asString());
    }
}
