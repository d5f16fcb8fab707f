package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.DatabaseReading;
import dev.concordat.coordinator.cli.audit.rules.Evidence;
import dev.concordat.coordinator.cli.audit.rules.Finding;
import dev.concordat.coordinator.cli.audit.rules.ReportedStatus;
import dev.concordat.coordinator.cli.audit.rules.Severity;
import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.Invocation;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of an audit.
 *
 * @param evidence the evidence of the first pass
 * @param findings the confirmed findings, worst first
 * @param urls the database URLs, in a form that is safe to print
 * @param invocation builds the command lines of suggested commands
 */
record AuditResult(Evidence evidence, List<Finding> findings, Map<String, String> urls, Invocation invocation) {

    AuditResult {
        findings = List.copyOf(findings);
    }

    Verdict verdict() {
        return Verdict.of(findings);
    }

    long count(Severity severity) {
        return findings.stream()
                .filter(finding -> finding.severity() == severity)
                .count();
    }

    /** Counts the transactions by status, including unknown and forgotten ones. */
    SortedMap<String, Integer> statuses() {
        SortedMap<String, Integer> counts = new TreeMap<>();
        for (ReportedStatus reported : evidence.statuses().values()) {
            String status = switch (reported) {
                case ReportedStatus.Known known -> known.view().status();
                case ReportedStatus.Unknown unknown -> "unknown";
                case ReportedStatus.Forgotten forgotten -> "forgotten";
                case ReportedStatus.Lost lost -> "forgotten";
            };
            counts.merge(status, 1, Integer::sum);
        }
        return counts;
    }

    List<DatabaseReading> databases() {
        return evidence.databases();
    }
}
