package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.judgement.Severity;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.Paragraph;
import dev.concordat.coordinator.cli.client.Printable;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * A problem with a cluster, or a notable fact about it.
 *
 * @param subject the affected node, participant or part of the cluster
 */
record Finding(Severity severity, String subject, String text, Next next) {

    static final Comparator<Finding> WORST_FIRST =
            Comparator.comparing(Finding::severity).reversed();

    static Finding violation(String subject, String text, Next next) {
        return new Finding(Severity.VIOLATION, subject, text, next);
    }

    static Finding warning(String subject, String text, Next next) {
        return new Finding(Severity.WARNING, subject, text, next);
    }

    static Finding note(String subject, String text, Next next) {
        return new Finding(Severity.NOTE, subject, text, next);
    }

    String text(Invocation invocation) {
        return severity.wireName().toUpperCase(Locale.ROOT) + "  " + Printable.of(subject) + "\n"
                + Paragraph.of(text, "  ") + next.text(invocation);
    }

    /** The JSON form of a finding. */
    record Document(String severity, String subject, String text, String next, List<String> command) {}

    Document document() {
        return new Document(severity.wireName(), subject, text, next.text(), next.command());
    }
}
