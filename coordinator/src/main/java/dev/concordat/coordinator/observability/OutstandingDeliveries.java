package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchState;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Undelivered;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the decisions that participants have not acknowledged. Pure.
 *
 * @param hazards the number of branches with a heuristic outcome, which wait for an operator
 * @param oldestDecision the time of the oldest decision that some branch has not executed; null if there is none
 * @param compensating the number of sagas with a step to cancel
 * @param blocked how many of those wait for a branch whose delivery has failed
 */
record OutstandingDeliveries(int hazards, @Nullable LogTime oldestDecision, int compensating, int blocked) {

    static OutstandingDeliveries of(CoordinatorState state) {
        int hazards = 0;
        int compensating = 0;
        int blocked = 0;
        LogTime oldest = null;
        for (TransactionId id : state.table().unfinished()) {
            Undelivered undelivered = Undelivered.partOf(state.table().find(id));
            if (undelivered == null) {
                continue;
            }
            if (oldest == null || undelivered.decidedAt().isBefore(oldest)) {
                oldest = undelivered.decidedAt();
            }
            for (Branch branch : undelivered.branches().all()) {
                hazards += branch.state() == BranchState.HAZARD ? 1 : 0;
            }
            List<Branch> branches = undelivered.branches().all();
            if (undelivered.isSaga()
                    && branches.stream().anyMatch(branch -> branch.awaitsCancel(undelivered.decision()))) {
                compensating++;
                blocked += branches.stream().anyMatch(branch -> blocksCompensation(undelivered, branch)) ? 1 : 0;
            }
        }
        return new OutstandingDeliveries(hazards, oldest, compensating, blocked);
    }

    /** Whether the branch has failed and cancels wait for it. They wait for every branch except a step that is being confirmed. */
    private static boolean blocksCompensation(Undelivered saga, Branch branch) {
        return branch.isOpen()
                && branch.delivery().lastError() != null
                && (!branch.isStep() || branch.awaitsCancel(saga.decision()));
    }
}
