package dev.concordat.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RecentActionsTest {

    private static final Command.RecordAction REMOVAL = new Command.RecordAction("ann", "remove-member", "n2", null);

    private CoordinatorState state =
            CoordinatorState.empty().withNodes(ClusterNodes.of(ClusterNodes.LABELS_LEVEL, List.of()));

    private void apply(Command... commands) {
        for (Command command : commands) {
            state = Protocol.apply(state, command, TransactionFixtures.START).state();
        }
    }

    private static Command.RecordAction removal(int number, ActionResult.Kind kind) {
        return REMOVAL.with(
                new ActionResult(TransactionFixtures.id(TransactionFixtures.START.millis(), number), kind, null));
    }

    private List<Command.OfOperator> listed() {
        return state.actions().all().stream().map(Effect.OperatorActed::command).toList();
    }

    @Test
    void lateDuplicateDoesNotUndoAResult() {
        apply(
                removal(1, ActionResult.Kind.UNKNOWN),
                removal(1, ActionResult.Kind.REFUSED),
                removal(1, ActionResult.Kind.UNKNOWN),
                new Command.ForgetNode("n2"));

        assertThat(listed()).containsExactly(removal(1, ActionResult.Kind.REFUSED));
    }

    @Test
    void forgettingANodeCompletesOnlyItsRemoval() {
        apply(removal(1, ActionResult.Kind.UNKNOWN), new Command.ForgetNode("n3"));
        assertThat(listed()).containsExactly(removal(1, ActionResult.Kind.UNKNOWN));

        apply(new Command.ForgetNode("n2"));
        assertThat(listed()).containsExactly(removal(1, ActionResult.Kind.DONE));
    }

    @Test
    void keepsTheNewestUpToTheCapacity() {
        for (int number = 0; number <= RecentActions.CAPACITY; number++) {
            apply(removal(number, ActionResult.Kind.REFUSED));
        }

        assertThat(listed()).hasSize(RecentActions.CAPACITY).startsWith(removal(1, ActionResult.Kind.REFUSED));
    }

    @Test
    void keepsNothingThatAnOlderNodeWouldLack() {
        state = state.withNodes(ClusterNodes.of(11, List.of()));

        apply(REMOVAL);

        assertThat(listed()).isEmpty();
    }
}
