package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.dispatch.BranchKey;
import dev.concordat.coordinator.dispatch.Verb;
import dev.concordat.coordinator.runtime.DelayedDeliveries;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.util.List;
import java.util.Optional;

/**
 * Makes some initiators commit the branches of their own service, and announce that so that the leader delays the
 * orders. As in the starter, this happens only with polling. The choice follows from the id, so it draws no randomness.
 */
final class FinishingInstance {

    private FinishingInstance() {}

    /** Handles the header on a node. A repeated request stands for one that waits for the branches. */
    static void announce(
            SimulationContext context,
            DelayedDeliveries delayed,
            TransactionId id,
            List<BranchSpec> branches,
            boolean repeated) {
        if (repeated) {
            delayed.release(id);
        } else {
            of(context, id, branches).ifPresent(instance -> delayed.announce(id, instance.id()));
        }
    }

    /** Commits the instance's branches after the initiator has received the decision. */
    static void commitOwn(SimulationContext context, TransactionId id, List<BranchSpec> branches) {
        of(context, id, branches).filter(SimulatedService.Instance::isUp).ifPresent(instance -> {
            List<BranchKey> own = branches.stream()
                    .filter(branch ->
                            branch.participant().equals(branches.getFirst().participant()))
                    .map(branch -> new BranchKey(id, branch.branch()))
                    .toList();
            instance.execute(Verb.COMMIT, null, own, results -> context.cover(CoverageGoal.COMMITTED_BY_INITIATOR));
        });
    }

    private static Optional<SimulatedService.Instance> of(
            SimulationContext context, TransactionId id, List<BranchSpec> branches) {
        boolean finishes = context.polling != null
                && id.value().hashCode() % 2 == 0
                && !branches.isEmpty()
                && branches.stream().allMatch(branch -> branch.vote() == Vote.PREPARED);
        return finishes
                ? Optional.of(SimulatedService.at(
                        context, SimulatedService.urlOf(branches.getFirst().participant())))
                : Optional.empty();
    }
}
