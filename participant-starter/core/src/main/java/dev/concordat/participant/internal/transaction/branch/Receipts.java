package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.internal.ReceiptTotals;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Adds up, for each held branch, the receipts of the executions that one context has accepted (ADR 88). Sums wrap around. Not
 * thread-safe.
 */
public final class Receipts {

    private final Map<BranchId, Long> sums = new LinkedHashMap<>();
    private final Set<BranchId> unknown = new LinkedHashSet<>();
    private boolean anyOfEarlierTurn;

    /** Adds the sums of a successful response. A held branch that it lists without one has an unknown total from now on. */
    public void accept(BranchesHeader response, Map<BranchId, Long> reported) {
        for (Entry entry : response.branches()) {
            if (entry.vote() == null && !reported.containsKey(entry.branch())) {
                unknown.add(entry.branch());
            }
        }
        reported.forEach(this::add);
    }

    /** Returns why a response must not commit if it has a sum for a branch that it does not list, as after a truncation. */
    static Optional<String> findUnlisted(BranchesHeader response, Map<BranchId, Long> reported) {
        return reported.keySet().stream()
                .filter(branch ->
                        response.branches().stream().map(Entry::branch).noneMatch(branch::equals))
                .findFirst()
                .map(branch -> "a response has a receipt for branch " + branch + ", which its header "
                        + BranchesHeader.NAME + " lacks. Make every proxy forward that header in full");
    }

    void add(BranchId branch, long receipt) {
        sums.merge(branch, receipt, Long::sum);
    }

    /** Records the held branches of a saga's earlier turns, whose receipts are not stored. */
    void markOfEarlierTurn(Collection<BranchId> branches) {
        unknown.addAll(branches);
        anyOfEarlierTurn |= !branches.isEmpty();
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

    /** Returns what the votes of these branches must match. Unless a saga explains an unknown total, receipts may have been lost. */
    public ReceiptTotals forCommit(Collection<BranchId> branches) {
        return new ReceiptTotals(totals(branches), !anyOfEarlierTurn);
    }
}
