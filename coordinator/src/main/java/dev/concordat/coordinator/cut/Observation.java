package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import java.util.function.Predicate;

/**
 * The node at one step of a cut. The values must be read in this order, after all calls of the step were received.
 *
 * @param now monotonic milliseconds
 * @param quiet whether all appends that began before the gate closed have ended
 * @param leadingTerm the term in which this node is the ready leader, or {@link #NOT_LEADING}
 * @param appliedIndex the effects of all entries up to this one have been passed on
 * @param executed whether a branch has reported {@code done}, although the state does not show it yet
 */
record Observation(
        long now,
        boolean quiet,
        long leadingTerm,
        long lastIndex,
        long appliedIndex,
        CoordinatorState state,
        Predicate<Command.Acknowledge> executed) {

    static final long NOT_LEADING = -1;
}
