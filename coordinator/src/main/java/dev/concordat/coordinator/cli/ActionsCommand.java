package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Verdict;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** Lists the recent operator actions. */
@Command(name = "actions", description = "list recent operator actions with their results, newest first")
final class ActionsCommand implements ShellCommand {

    @Option(names = "--limit", paramLabel = "NUMBER", description = "maximum number of results, up to 200 (50)")
    private int limit = 50;

    @Override
    public Verdict run(Session session) {
        JsonNode page =
                session.coordinators().get("v1/actions?limit=" + limit, "items").result();
        session.print(page, () -> text(page.path("items"), session.now()));
        return Verdict.CLEAN;
    }

    private static String text(JsonNode actions, Instant now) {
        Table table = Table.uncut(">ago", "operator", "action", "result", "why");
        actions.forEach(action -> table.addRow(
                Ages.since(Instant.parse(action.path("at").asString()), now),
                join(action, "operator"),
                join(action, "action", "subject", "transaction", "branch", "outcome"),
                join(action, "result"),
                join(action, "reason", "detail")));
        return actions.isEmpty() ? "No operator action is recorded.\n" : table.toString();
    }

    private static String join(JsonNode action, String... fields) {
        return Stream.of(fields)
                .filter(action::has)
                .map(field -> action.path(field).asString())
                .collect(Collectors.joining(" "));
    }
}
