package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The evidence about one transaction from all databases and the coordinators. */
record TransactionFacts(
        TransactionId transaction, List<FenceRow> fence, List<PreparedBranch> prepared, ReportedStatus status) {

    TransactionFacts {
        fence = List.copyOf(fence);
        prepared = List.copyOf(prepared);
    }

    /** Returns the facts of each transaction that the coordinators were queried for. */
    static List<TransactionFacts> of(Evidence evidence) {
        Map<TransactionId, List<FenceRow>> fence = evidence.databases().stream()
                .flatMap(reading -> reading.fence().stream())
                .collect(Collectors.groupingBy(row -> row.name().transaction()));
        Map<TransactionId, List<PreparedBranch>> prepared = evidence.databases().stream()
                .flatMap(reading -> reading.prepared().stream())
                .filter(branch -> branch.cluster().equals(evidence.cluster()))
                .collect(Collectors.groupingBy(branch -> branch.name().transaction()));
        return evidence.statuses().entrySet().stream()
                .map(entry -> new TransactionFacts(
                        entry.getKey(),
                        fence.getOrDefault(entry.getKey(), List.of()),
                        prepared.getOrDefault(entry.getKey(), List.of()),
                        entry.getValue()))
                .toList();
    }

    boolean isPrepared(BranchName name) {
        return prepared.stream().anyMatch(branch -> branch.name().equals(name));
    }
}
