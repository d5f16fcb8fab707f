package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the services have reported for a plain REST caller, which an initiator's starter would keep in memory. It exists only
 * while the transaction is active.
 *
 * @param ticketHash the SHA-256 of the transaction's ticket
 * @param ids the successful calls, in the order of their reports. The list only grows, so its size identifies the receipts (R18)
 * @param receipts for each held branch, the sum of the receipts of these calls
 */
public record ReportedCalls(String ticketHash, List<BranchId> ids, SortedMap<BranchId, Long> receipts) {

    public ReportedCalls {
        ids = List.copyOf(ids);
        receipts = Collections.unmodifiableSortedMap(new TreeMap<>(receipts));
    }

    static ReportedCalls none(String ticketHash) {
        return new ReportedCalls(ticketHash, List.of(), new TreeMap<>());
    }

    ReportedCalls plus(Command.ReportCall report) {
        List<BranchId> calls = new ArrayList<>(ids);
        calls.add(report.call());
        SortedMap<BranchId, Long> sums = new TreeMap<>(receipts);
        report.receipts().forEach((branch, receipt) -> sums.merge(branch, receipt, Long::sum));
        return new ReportedCalls(ticketHash, calls, sums);
    }
}
