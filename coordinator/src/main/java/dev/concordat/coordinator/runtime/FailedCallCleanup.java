package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.TransactionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Remembers the branches that a plain REST caller's failed calls have left, and aborts those that the decision does not list.
 * Services report them to {@code /uncounted}.
 * That is the outcome which their inquiries would get seconds later, so the data is only in this node's memory, and may be lost.
 * No order precedes the decision, because a call that counts may still list the same branch (R1). Thread-safe.
 */
public final class FailedCallCleanup implements AppliedListener {

    private static final int MAX_TRANSACTIONS = 1_000;

    private final StateView view;
    private final BiConsumer<TransactionId, BranchSpec> abort;
    private final Map<TransactionId, List<BranchSpec>> waiting = new LinkedHashMap<>();

    /** {@code abort} sends the order, and must not block. */
    public FailedCallCleanup(StateView view, BiConsumer<TransactionId, BranchSpec> abort) {
        this.view = view;
        this.abort = abort;
    }

    /** Adds branches of a transaction whose begin this node has applied. Those beyond the limits are ignored. */
    public synchronized void add(TransactionId id, List<BranchSpec> branches) {
        if (!abortIfEnded(id, branches, view.applied()) && waiting.size() < MAX_TRANSACTIONS) {
            waiting.merge(
                    id,
                    branches,
                    (earlier, added) -> Stream.concat(earlier.stream(), added.stream())
                            .distinct()
                            .limit(Limits.MAX_BRANCHES)
                            .toList());
        }
    }

    @Override
    public synchronized void onApplied(List<Effect> effects, CoordinatorState after) {
        waiting.entrySet().removeIf(entry -> abortIfEnded(entry.getKey(), entry.getValue(), after));
    }

    /** Returns false while the transaction is active. */
    private boolean abortIfEnded(TransactionId id, List<BranchSpec> branches, CoordinatorState state) {
        GlobalTransaction transaction = state.table().find(id);
        if (transaction instanceof Decided decided) {
            branches.stream()
                    .filter(branch -> decided.branches().find(branch.branch()) == null)
                    .forEach(branch -> abort.accept(id, branch));
        }
        return !(transaction instanceof Active);
    }
}
