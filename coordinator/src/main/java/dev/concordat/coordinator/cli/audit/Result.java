package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.judgement.DatabaseReading;
import dev.concordat.coordinator.cli.audit.judgement.Evidence;
import dev.concordat.coordinator.cli.audit.judgement.Finding;
import dev.concordat.coordinator.cli.audit.judgement.Severity;
import dev.concordat.coordinator.cli.audit.judgement.Verdict;
import dev.concordat.coordinator.cli.audit.judgement.Word;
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
record Result(Evidence evidence, List<Finding> findings, Map<String, String> urls, Invocation invocation) {

    Result {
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
        for (Word word : evidence.words().values()) {
            String status =
                    switch (word) {
                        case Word.Known known -> known.view().status();
                        case Word.Unknown unknown -> "unknown";
                        case Word.Forgotten forgotten -> "forgotten";
                        case Word.Lost lost -> "forgotten";
                    };
            counts.merge(status, 1, Integer::sum);
        }
        return counts;
    }

    List<DatabaseReading> databases() {
        return evidence.databases();
    }
}
