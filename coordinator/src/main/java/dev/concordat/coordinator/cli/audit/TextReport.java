package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.Finding;
import dev.concordat.coordinator.cli.audit.rules.PostgresServerReading;
import dev.concordat.coordinator.cli.audit.rules.Severity;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.Paragraph;
import dev.concordat.coordinator.cli.client.Printable;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats the audit result as human-readable text. */
final class TextReport {

    /** The number of transactions listed per group: enough to check whether a particular one is among them. */
    private static final int MAX_SHOWN = 10;

    private TextReport() {}

    static String of(AuditResult auditResult) {
        StringBuilder text = new StringBuilder(
                "cluster " + Printable.of(auditResult.evidence().cluster()) + ", "
                        + auditResult.evidence().at().truncatedTo(ChronoUnit.SECONDS) + "\n\n");
        String row = "%-20s %9s %8s %14s %11s%n";
        text.append(row.formatted("database", "prepared", "oldest", "slots in use", "fence rows"));
        auditResult
                .databases()
                .forEach(reading -> text.append(row.formatted(
                        Printable.of(reading.database()),
                        reading.prepared().size(),
                        reading.oldestAge().map(TextReport::seconds).orElse("-"),
                        reading.server() instanceof PostgresServerReading server
                                ? server.used() + " of " + server.slots()
                                : "no limit",
                        reading.fence().size() + (reading.truncated() ? "+" : ""))));
        text.append("\n").append(transactions(auditResult)).append("\n");
        Instant purgedBefore = auditResult.evidence().purge().before();
        if (purgedBefore != null) {
            text.append("rows of forgotten transactions before ")
                    .append(purgedBefore.truncatedTo(ChronoUnit.SECONDS))
                    .append(" may have been purged\n");
        }
        FindingGroup.of(auditResult.findings())
                .forEach(findingGroup -> text.append("\n").append(paragraph(findingGroup, auditResult.invocation())));
        return text.append("\n").append(summary(auditResult)).append("\n").toString();
    }

    private static String transactions(AuditResult auditResult) {
        if (auditResult.evidence().statuses().isEmpty()) {
            return "no transactions";
        }
        return auditResult.evidence().statuses().size() + " transactions: "
                + auditResult.statuses().entrySet().stream()
                        .map(entry -> entry.getValue() + " " + Printable.of(entry.getKey()))
                        .collect(Collectors.joining(", "));
    }

    private static String paragraph(FindingGroup findingGroup, Invocation invocation) {
        Finding finding = findingGroup.oldest();
        Finding.Subject subject = finding.subject();
        int count = findingGroup.findings().size();
        String location = (count > 1 ? "  " + count + " branches" : identifiers(subject))
                + (subject.participant() == null ? "" : "  " + subject.participant())
                + (subject.database() == null ? "" : "  in " + subject.database())
                + (finding.age() == null ? "" : (count > 1 ? "  for up to " : "  for ") + seconds(finding.age()));
        String next = finding.next().isEmpty() ? "" : Paragraph.of("Next: " + finding.next(), "  ");
        String command = finding.description().command().isEmpty()
                ? ""
                : "    " + invocation.commandLine(finding.description().command()) + "\n";
        return finding.severity().wireName().toUpperCase(Locale.ROOT) + "  "
                + subject.rule().wireName() + Printable.of(location) + "\n"
                + Paragraph.of(
                        (count > 1 ? "The first," + identifiers(subject).replace("  ", " ") + ": " : "")
                                + finding.text(),
                        "  ")
                + next + command + others(findingGroup);
    }

    private static String identifiers(Finding.Subject subject) {
        return (subject.transaction() == null ? "" : "  transaction " + subject.transaction())
                + (subject.branch() == null ? "" : " branch " + subject.branch());
    }

    private static String others(FindingGroup findingGroup) {
        List<Finding> others = findingGroup.others();
        if (others.isEmpty()) {
            return "";
        }
        String more =
                others.size() > MAX_SHOWN ? " and " + (others.size() - MAX_SHOWN) + " more, which --json lists" : "";
        return Paragraph.of(
                "The others: "
                        + others.stream()
                                .limit(MAX_SHOWN)
                                .map(finding -> finding.subject().transaction() + " "
                                        + finding.subject().branch())
                                .collect(Collectors.joining(", "))
                        + more + ".",
                "  ");
    }

    private static String summary(AuditResult auditResult) {
        String counts = "violations: " + auditResult.count(Severity.VIOLATION) + ", warnings: "
                + auditResult.count(Severity.WARNING) + ", in doubt for less than " + seconds(Finding.OVERDUE_AFTER)
                + ": "
                + auditResult.count(Severity.IN_DOUBT) + ", notes: " + auditResult.count(Severity.NOTE);
        return auditResult.verdict().summary() + ": " + counts;
    }

    private static String seconds(Duration duration) {
        return duration.toSeconds() + " s";
    }
}
