package dev.concordat.coordinator.transaction;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies operator commands, such as retry and resolve, for transactions that do not complete automatically. */
final class OperatorRules {

    private OperatorRules() {}

    static Transition retry(CoordinatorState state, Command.Retry command) {
        return switch (state.find(command.id())) {
            case null -> state.rejectedAsUnknown(command.id());
            case Active active -> {
                Aborting turn = active.cancellation();
                yield turn == null ? state.unchanged(active) : retry(state, turn, command);
            }
            case Finished finished -> state.unchanged(finished);
            case Undelivered undelivered -> retry(state, undelivered, command);
        };
    }

    private static Transition retry(CoordinatorState state, Undelivered undelivered, Command.Retry command) {
        Branches due = undelivered.branches().map(branch -> switch (branch.state()) {
            case HAZARD -> branch.resetForRetry();
            case ENLISTED, PREPARED -> branch.dueNow();
            case READ_ONLY, COMMITTED, ABORTED, RESOLVED -> branch;
        });
        Timeline timeline =
                undelivered.timeline().plus(state.now(), TransactionEvent.Kind.RETRY_REQUESTED, command.operator());
        Decided after = undelivered.with(due, timeline, state.now());
        List<Effect> effects = new ArrayList<>();
        if (after instanceof Undelivered open) {
            open.deliveries().forEach(delivery -> effects.add(new Effect.DeliverNow(delivery)));
        }
        effects.add(new Effect.OperatorActed(state.now(), command));
        return DeliveryRules.store(state, after, timeline, effects);
    }

    /** Records an operator action if the decision needed operator rights because another principal is the owner. */
    static Transition withOperatorAudit(
            @Nullable String operator, String actionName, @Nullable String reason, Transition transition) {
        if (operator == null
                || !(transition.reply() instanceof Reply.Accepted accepted)
                || !accepted.changed()
                || accepted.transaction().header().isModifiableBy(operator)) {
            return transition;
        }
        return with(
                transition,
                new Command.RecordAction(
                        operator, actionName, accepted.transaction().id().value(), reason));
    }

    /** Also records an operator's abort of a transaction that has no owner. */
    static Transition withAbortAudit(Command.DecideAbort command, Transition transition) {
        OperatorAbort abort = command.byOperator();
        return abort != null && transition.reply() instanceof Reply.Accepted accepted && accepted.changed()
                ? with(
                        transition,
                        new Command.RecordAction(
                                abort.operator(), "abort", command.id().value(), command.text()))
                : withOperatorAudit(command.operator(), "abort", command.text(), transition);
    }

    private static Transition with(Transition transition, Command.RecordAction action) {
        List<Effect> effects = new ArrayList<>(transition.effects());
        effects.add(new Effect.OperatorActed(transition.state().now(), action));
        return new Transition(transition.state(), transition.reply(), effects);
    }

    /** The effect also adds the action to the {@link RecentActions}. */
    static Transition record(CoordinatorState state, Command.RecordAction command) {
        return new Transition(state, new Reply.NoResult(), List.of(new Effect.OperatorActed(state.now(), command)));
    }

    static Transition resolve(CoordinatorState state, Command.Resolve command) {
        return switch (state.find(command.id())) {
            case null -> state.rejectedAsUnknown(command.id());
            case Active active -> {
                Aborting turn = active.cancellation();
                yield turn != null && active.turn().owns(command.branch())
                        ? resolve(state, turn, command)
                        : state.rejected(new Rejection.NotResolvable(active.id(), command.branch()));
            }
            case Decided decided -> resolve(state, decided, command);
        };
    }

    private static Transition resolve(CoordinatorState state, Decided decided, Command.Resolve command) {
        Branch branch = decided.branches().find(command.branch());
        if (branch == null) {
            return state.rejected(new Rejection.BranchUnknown(decided.id(), command.branch()));
        }
        Resolution before = branch.resolution();
        if (before != null && before.outcome() == command.resolution().outcome()) {
            return DeliveryRules.unchanged(state, decided);
        }
        if (!(decided instanceof Undelivered undelivered) || !branch.isOpen()) {
            return state.rejected(new Rejection.NotResolvable(decided.id(), command.branch()));
        }
        Resolution resolution = command.resolution();
        String detail = branch.id() + " " + resolution.outcome().wireName() + " by " + resolution.operator() + ": "
                + resolution.reason();
        Transition resolved = DeliveryRules.updateBranch(
                state,
                undelivered,
                branch.resolved(resolution),
                undelivered.timeline().plus(state.now(), TransactionEvent.Kind.BRANCH_RESOLVED, detail));
        List<Effect> effects = new ArrayList<>(resolved.effects());
        effects.add(new Effect.OperatorActed(state.now(), command));
        return new Transition(resolved.state(), resolved.reply(), effects);
    }
}
