package dev.concordat.coordinator.runtime;

import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.OpenReport;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Keeps each instance's latest report of its open transactions. Bounded, and not thread-safe. */
final class OpenReports {

    private record Reporter(String participant, String instance) {}

    private record Received(List<OpenReport.OpenTransaction> transactions, Instant at) {}

    private final Map<Reporter, Received> latest = new HashMap<>();

    /** Replaces the instance's previous report. A report that exceeds the capacity is ignored. */
    void record(OpenReport report, Instant now) {
        Reporter reporter = new Reporter(report.participant(), report.instance());
        latest.remove(reporter);
        evict(now);
        int stored = latest.values().stream()
                .mapToInt(each -> each.transactions().size())
                .sum();
        if (!report.transactions().isEmpty()
                && stored + report.transactions().size() <= OpenTransactionTracker.CAPACITY) {
            latest.put(reporter, new Received(report.transactions(), now));
        }
    }

    /** Returns what the instances have reported about each transaction. */
    Map<TransactionId, List<OpenReport.OpenTransaction>> byTransaction(Instant now) {
        evict(now);
        return latest.values().stream()
                .flatMap(received -> received.transactions().stream())
                .collect(Collectors.groupingBy(open -> TransactionId.parse(open.transaction())));
    }

    private void evict(Instant now) {
        latest.values()
                .removeIf(received ->
                        received.at().plus(OpenTransactionTracker.RETENTION).isBefore(now));
    }
}
