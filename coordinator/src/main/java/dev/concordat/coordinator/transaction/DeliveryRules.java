package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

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
                return unchanged(state, undelivered);
            }
            Branch hazard = branch.hazard(command.detail());
            return updateWithEvent(state, undelivered, hazard, TransactionEvent.Kind.BRANCH_HAZARD);
        });
    }

    static Transition recordFailure(CoordinatorState state, Command.ReportFailure command) {
        return onOpenBranch(state, command, command.branch(), (undelivered, branch) -> {
            if (!branch.awaitsDelivery()) {
                return unchanged(state, undelivered);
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
            case Finished finished -> state.unchanged(finished);
            case GlobalTransaction open -> {
                Undelivered undelivered = Undelivered.partOf(open);
                Branch branch =
                        undelivered == null ? null : undelivered.branches().find(id);
                if (undelivered == null || branch == null) {
                    yield state.rejected(new Rejection.BranchUnknown(open.id(), id));
                }
                yield branch.isOpen() && undelivered.blockerOf(branch) == null
                        ? update.apply(undelivered, branch)
                        : unchanged(state, undelivered);
            }
        };
    }

    /** Replies with the whole transaction, of which the argument may be only a cancelled turn. */
    static Transition unchanged(CoordinatorState state, Decided part) {
        return state.unchanged(Objects.requireNonNull(state.find(part.id())));
    }

    /** Stores the changed branches of a transaction, or of the cancelled turn of an active saga. */
    static Transition store(CoordinatorState state, Decided part, Timeline timeline, List<Effect> effects) {
        if (state.find(part.id()) instanceof Active saga) {
            return TurnCancellation.update(state, saga, part.branches(), timeline, effects);
        }
        return state.stored(
                part, part instanceof Finished finished ? List.of(new Effect.Completed(finished)) : effects);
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
                after instanceof Undelivered open && open.isSaga() ? unblocked(before.deliveries(), open) : List.of();
        return store(state, after, timeline, effects);
    }

    /** Returns the deliveries that have become due. */
    static List<Effect> unblocked(List<Delivery> before, @Nullable Undelivered after) {
        if (after == null) {
            return List.of();
        }
        List<BranchId> dueBefore = before.stream().map(Delivery::branch).toList();
        return after.deliveries().stream()
                .filter(delivery -> !dueBefore.contains(delivery.branch()))
                .<Effect>map(Effect.Deliver::new)
                .toList();
    }
}
