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
 * What is reported.
 *
 * @param evidence of the first look
 * @param findings that stand, the worst first
 * @param urls of the databases, as they may be shown
 * @param invocation how commands that are proposed are typed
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

    /** How many transactions have which status, unknown and forgotten ones too. */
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
