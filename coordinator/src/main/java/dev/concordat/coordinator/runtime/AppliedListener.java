package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import java.util.List;

/**
 * Receives applied entries and leadership changes, in order and one at a time. Callbacks run on the thread that applies
 * entries, so they must return immediately and must not throw.
 */
public interface AppliedListener {

    /** Called after an entry was applied on this node. */
    default void onApplied(List<Effect> effects, CoordinatorState after) {}

    /**
     * Called when this node is the leader and has applied all earlier entries. The listener must compute outstanding
     * work from the state.
     *
     * @param state the state after all entries applied so far
     */
    default void onLeaderReady(CoordinatorState state) {}

    /** Called when this node is not, or is no longer, the leader. May be called repeatedly. */
    default void onNotLeader() {}
}
