package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import java.util.List;

/**
 * Receives the events of this node's log, in order. Callbacks run on the thread that applies entries, so they must
 * return immediately and must not throw. An exception halts the node, because effects would be lost.
 */
public interface LogObserver {

    /**
     * Called after an entry was applied on this node, or, with no effects, after a snapshot was installed.
     *
     * @param index the entry's log index, which increases with each call
     */
    void onApplied(long index, List<Effect> effects, CoordinatorState after);

    /** Called when this node is the leader and has applied every entry of earlier terms. */
    void onLeaderReady(long term);

    /** Called when this node is not, or is no longer, the leader. May be called repeatedly. */
    void onNotLeader();

    /**
     * Called before a snapshot is written. The snapshot covers all entries passed to {@link #onApplied}, and they are not
     * replayed after a restart, so an observer that still needs their effects must save them now. This runs outside the
     * applying thread and may block. Only at shutdown does it run on the applying thread.
     */
    default void beforeSnapshot() {}
}
