package dev.concordat.coordinator.transaction;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The latest operator actions, oldest first, which every node can list without a history database. */
public record RecentActions(List<Effect.OperatorActed> all) {

    /** Changing this needs a new feature level, because replicas must agree. */
    static final int CAPACITY = 200;

    public static final RecentActions NONE = new RecentActions(List.of());

    public RecentActions {
        all = List.copyOf(all);
    }

    /** Adds the actions among the transition's effects to its state. */
    static Transition addFrom(Transition applied) {
        CoordinatorState state = applied.state();
        for (Effect effect : applied.effects()) {
            if (effect instanceof Effect.OperatorActed acted && state.nodes().hasLabels()) {
                state = state.withActions(state.actions().plus(acted));
            }
        }
        return state.actions().equals(applied.state().actions())
                ? applied
                : new Transition(state, applied.reply(), applied.effects());
    }

    private RecentActions plus(Effect.OperatorActed acted) {
        List<Effect.OperatorActed> changed = new ArrayList<>(all);
        ActionResult result = resultOf(acted);
        for (int i = 0; result != null && i < all.size(); i++) {
            ActionResult earlier = resultOf(all.get(i));
            if (earlier != null && earlier.id().equals(result.id())) {
                changed.set(i, earlier.kind() == ActionResult.Kind.UNKNOWN ? acted : all.get(i));
                return new RecentActions(changed);
            }
        }
        changed.add(acted);
        return new RecentActions(changed.subList(Math.max(0, changed.size() - CAPACITY), changed.size()));
    }

    /** Returns the latest such action as done, if its result is unknown; otherwise null. */
    Command.@Nullable RecordAction completed(String action, String subject) {
        for (Effect.OperatorActed acted : all.reversed()) {
            if (acted.command() instanceof Command.RecordAction recorded
                    && recorded.action().equals(action)
                    && subject.equals(recorded.subject())) {
                ActionResult result = recorded.result();
                return result == null || result.kind() != ActionResult.Kind.UNKNOWN
                        ? null
                        : recorded.with(new ActionResult(result.id(), ActionResult.Kind.DONE, null));
            }
        }
        return null;
    }

    private static @Nullable ActionResult resultOf(Effect.OperatorActed acted) {
        return acted.command() instanceof Command.RecordAction recorded ? recorded.result() : null;
    }
}
