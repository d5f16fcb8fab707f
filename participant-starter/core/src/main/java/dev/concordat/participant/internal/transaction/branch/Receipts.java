package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Adds up, for each held branch, the receipts of the executions that one context has accepted (ADR 88). Sums wrap around. Not
 * thread-safe.
 */
public final class Receipts {

    private final Map<BranchId, Long> sums = new LinkedHashMap<>();
    private final Set<BranchId> unknown = new LinkedHashSet<>();

    /** Adds the sums of a successful response. A held branch that it lists without one has an unknown total from now on. */
    public void accept(BranchesHeader response, Map<BranchId, Long> reported) {
        for (Entry entry : response.branches()) {
            if (entry.vote() == null && !reported.containsKey(entry.branch())) {
                unknown.add(entry.branch());
            }
        }
        reported.forEach(this::add);
    }

    void add(BranchId branch, long receipt) {
        sums.merge(branch, receipt, Long::sum);
    }

    void markUnknown(Collection<BranchId> branches) {
        unknown.addAll(branches);
    }

    boolean areKnown(Collection<BranchId> branches) {
        return branches.stream().noneMatch(unknown::contains);
    }

    /** Returns the totals of these branches, except the unknown ones. */
    public Map<BranchId, Long> totals(Collection<BranchId> branches) {
        Map<BranchId, Long> totals = new LinkedHashMap<>();
        branches.forEach(branch -> totals.put(branch, sums.getOrDefault(branch, 0L)));
        totals.keySet().removeAll(unknown);
        return totals;
    }
}
