package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Severity;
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
record ClusterFinding(Severity severity, String subject, String text, NextStep next) {

    static final Comparator<ClusterFinding> WORST_FIRST =
            Comparator.comparing(ClusterFinding::severity).reversed();

    static ClusterFinding violation(String subject, String text, NextStep nextStep) {
        return new ClusterFinding(Severity.VIOLATION, subject, text, nextStep);
    }

    static ClusterFinding warning(String subject, String text, NextStep nextStep) {
        return new ClusterFinding(Severity.WARNING, subject, text, nextStep);
    }

    static ClusterFinding note(String subject, String text, NextStep nextStep) {
        return new ClusterFinding(Severity.NOTE, subject, text, nextStep);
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
