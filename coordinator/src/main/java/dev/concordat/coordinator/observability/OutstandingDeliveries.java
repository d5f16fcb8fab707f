package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchState;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Undelivered;
import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the decisions that participants have not acknowledged. Pure.
 *
 * @param hazards the number of branches with a heuristic outcome, which wait for an operator
 * @param oldestDecision the time of the oldest decision that some branch has not executed; null if there is none
 */
record OutstandingDeliveries(int hazards, @Nullable LogTime oldestDecision) {

    static OutstandingDeliveries of(CoordinatorState state) {
        int hazards = 0;
        LogTime oldest = null;
        for (TransactionId id : state.table().unfinished()) {
            if (!(state.table().find(id) instanceof Undelivered undelivered)) {
                continue;
            }
            if (oldest == null || undelivered.decidedAt().isBefore(oldest)) {
                oldest = undelivered.decidedAt();
            }
            for (Branch branch : undelivered.branches().all()) {
                hazards += branch.state() == BranchState.HAZARD ? 1 : 0;
            }
        }
        return new OutstandingDeliveries(hazards, oldest);
    }
}
