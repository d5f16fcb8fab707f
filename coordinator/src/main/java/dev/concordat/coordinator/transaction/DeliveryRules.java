package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import java.util.List;
import java.util.function.BiFunction;

/** Applies the results of deliveries: acknowledgements, hazards (heuristic outcomes) and failures. */
final class DeliveryRules {

    private DeliveryRules() {}

    static Transition acknowledge(CoordinatorState state, Command.Acknowledge command) {
        return onOpenBranch(state, command, command.branch(), (undelivered, branch) -> {
            Branch acknowledged = branch.acknowledged(undelivered.decision(), state.now());
            return updateWithEvent(state, undelivered, acknowledged, TransactionEvent.Kind.BRANCH_ACKNOWLEDGED);
        });
    }

    /** Only a commit or a step can have a hazard. A participant can enforce any other abort by recording it. */
    static Transition recordHazard(CoordinatorState state, Command.ReportHazard command) {
        return onOpenBranch(state, command, command.branch(), (undelivered, branch) -> {
            if ((undelivered.decision() == Decision.ABORT && !branch.isStep())
                    || branch.state() == BranchState.HAZARD) {
                return state.unchanged(undelivered);
            }
            Branch hazard = branch.hazard(command.detail());
            return updateWithEvent(state, undelivered, hazard, TransactionEvent.Kind.BRANCH_HAZARD);
        });
    }

    static Transition recordFailure(CoordinatorState state, Command.ReportFailure command) {
        return onOpenBranch(state, command, command.branch(), (undelivered, branch) -> {
            if (!branch.awaitsDelivery()) {
                return state.unchanged(undelivered);
            }
            Branch failed = branch.failed(command.error(), command.nextAttemptAt());
            return updateBranch(state, undelivered, failed, undelivered.timeline());
        });
    }

    /** Runs the update unless the branch or the transaction has already ended, or it is not the branch's turn. */
    private static Transition onOpenBranch(
            CoordinatorState state,
            Command.OfTransaction command,
            BranchId id,
            BiFunction<Undelivered, Branch, Transition> update) {
        return switch (state.find(command.id())) {
            case null -> state.rejectedAsUnknown(command.id());
            case Active active -> state.rejected(new Rejection.BranchUnknown(active.id(), id));
            case Finished finished -> state.unchanged(finished);
            case Undelivered undelivered -> {
                Branch branch = undelivered.branches().find(id);
                if (branch == null) {
                    yield state.rejected(new Rejection.BranchUnknown(undelivered.id(), id));
                }
                yield branch.isOpen() && undelivered.blockerOf(branch) == null
                        ? update.apply(undelivered, branch)
                        : state.unchanged(undelivered);
            }
        };
    }

    private static Transition updateWithEvent(
            CoordinatorState state, Undelivered before, Branch changed, TransactionEvent.Kind kind) {
        Timeline timeline =
                before.timeline().plus(state.now(), kind, changed.id().value());
        return updateBranch(state, before, changed, timeline);
    }

    static Transition updateBranch(CoordinatorState state, Undelivered before, Branch changed, Timeline timeline) {
        Decided after = before.with(before.branches().replace(changed), timeline, state.now());
        List<Effect> effects =
                switch (after) {
                    case Finished finished -> List.of(new Effect.Completed(finished));
                    case Undelivered open -> open.isSaga() ? unblocked(before, open) : List.of();
                };
        return state.stored(after, effects);
    }

    /** Returns the delivery to the step whose turn has come, if there is one. */
    private static List<Effect> unblocked(Undelivered before, Undelivered after) {
        List<BranchId> dueBefore =
                before.deliveries().stream().map(Delivery::branch).toList();
        return after.deliveries().stream()
                .filter(delivery -> !dueBefore.contains(delivery.branch()))
                .<Effect>map(Effect.Deliver::new)
                .toList();
    }
}
