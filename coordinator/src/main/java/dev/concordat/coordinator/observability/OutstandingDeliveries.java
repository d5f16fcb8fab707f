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
 * @param blocked how many of those have a cancel that has failed
 */
record OutstandingDeliveries(int hazards, @Nullable LogTime oldestDecision, int compensating, int blocked) {

    static OutstandingDeliveries of(CoordinatorState state) {
        int hazards = 0;
        int compensating = 0;
        int blocked = 0;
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
            if (undelivered.isSaga()) {
                List<Branch> steps = undelivered.branches().all().stream()
                        .filter(branch -> branch.awaitsCancel(undelivered.decision()))
                        .toList();
                compensating += steps.isEmpty() ? 0 : 1;
                blocked += steps.stream().anyMatch(step -> step.delivery().lastError() != null) ? 1 : 0;
            }
        }
        return new OutstandingDeliveries(hazards, oldest, compensating, blocked);
    }
}
