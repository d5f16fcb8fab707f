package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.judgement.DatabaseReading;
import dev.concordat.coordinator.cli.audit.judgement.Finding;
import dev.concordat.coordinator.cli.audit.judgement.PostgresServerReading;
import dev.concordat.coordinator.cli.audit.judgement.PreparedBranch;
import dev.concordat.coordinator.cli.audit.judgement.Severity;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.Paragraph;
import dev.concordat.coordinator.cli.client.Printable;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats the audit result as human-readable text. */
final class TextReport {

    /** The number of transactions listed per group: enough to check whether a particular one is among them. */
    private static final int SHOWN = 10;

    private TextReport() {}

    static String of(Result result) {
        StringBuilder text =
                new StringBuilder("cluster " + Printable.of(result.evidence().cluster()) + ", "
                        + result.evidence().at().truncatedTo(ChronoUnit.SECONDS) + "\n\n");
        String row = "%-20s %9s %8s %14s %11s%n";
        text.append(row.formatted("database", "prepared", "oldest", "slots in use", "fence rows"));
        result.databases()
                .forEach(reading -> text.append(row.formatted(
                        Printable.of(reading.database()),
                        reading.prepared().size(),
                        oldest(reading),
                        reading.server() instanceof PostgresServerReading server
                                ? server.used() + " of " + server.slots()
                                : "no limit",
                        reading.fence().size() + (reading.cutShort() ? "+" : ""))));
        text.append("\n").append(transactions(result)).append("\n");
        Instant purgedBefore = result.evidence().purge().before();
        if (purgedBefore != null) {
            text.append("rows of forgotten transactions before ")
                    .append(purgedBefore.truncatedTo(ChronoUnit.SECONDS))
                    .append(" may have been purged\n");
        }
        Group.of(result.findings()).forEach(group -> text.append("\n").append(paragraph(group, result.invocation())));
        return text.append("\n").append(summary(result)).append("\n").toString();
    }

    private static String oldest(DatabaseReading reading) {
        return reading.prepared().stream()
                .map(PreparedBranch::age)
                .max(Comparator.naturalOrder())
                .map(TextReport::seconds)
                .orElse("-");
    }

    private static String transactions(Result result) {
        if (result.evidence().words().isEmpty()) {
            return "no transactions";
        }
        return result.evidence().words().size() + " transactions: "
                + result.statuses().entrySet().stream()
                        .map(entry -> entry.getValue() + " " + Printable.of(entry.getKey()))
                        .collect(Collectors.joining(", "));
    }

    private static String paragraph(Group group, Invocation invocation) {
        Finding finding = group.oldest();
        Finding.Subject subject = finding.subject();
        int number = group.findings().size();
        String where = (number > 1 ? "  " + number + " branches" : named(subject))
                + (subject.participant() == null ? "" : "  " + subject.participant())
                + (subject.database() == null ? "" : "  in " + subject.database())
                + (finding.age() == null ? "" : (number > 1 ? "  for up to " : "  for ") + seconds(finding.age()));
        String next = finding.next().isEmpty() ? "" : Paragraph.of("Next: " + finding.next(), "  ");
        String command = finding.words().command().isEmpty()
                ? ""
                : "    " + invocation.of(finding.words().command()) + "\n";
        return finding.severity().wireName().toUpperCase(Locale.ROOT) + "  "
                + subject.rule().wireName() + Printable.of(where) + "\n"
                + Paragraph.of(
                        (number > 1 ? "The first," + named(subject).replace("  ", " ") + ": " : "") + finding.text(),
                        "  ")
                + next + command + others(group);
    }

    private static String named(Finding.Subject subject) {
        return (subject.transaction() == null ? "" : "  transaction " + subject.transaction())
                + (subject.branch() == null ? "" : " branch " + subject.branch());
    }

    private static String others(Group group) {
        List<Finding> others = group.others();
        if (others.isEmpty()) {
            return "";
        }
        String more = others.size() > SHOWN ? " and " + (others.size() - SHOWN) + " more, which --json lists" : "";
        return Paragraph.of(
                "The others: "
                        + others.stream()
                                .limit(SHOWN)
                                .map(finding -> finding.subject().transaction() + " "
                                        + finding.subject().branch())
                                .collect(Collectors.joining(", "))
                        + more + ".",
                "  ");
    }

    private static String summary(Result result) {
        String counts = "violations: " + result.count(Severity.VIOLATION) + ", warnings: "
                + result.count(Severity.WARNING) + ", in doubt for less than " + seconds(Finding.LONG) + ": "
                + result.count(Severity.IN_DOUBT) + ", notes: " + result.count(Severity.NOTE);
        return switch (result.verdict()) {
            case CLEAN -> "Nothing is wrong: " + counts;
            case WARNINGS -> "Needs attention: " + counts;
            case VIOLATIONS -> "Something is broken: " + counts;
        };
    }

    private static String seconds(Duration duration) {
        return duration.toSeconds() + " s";
    }
}
