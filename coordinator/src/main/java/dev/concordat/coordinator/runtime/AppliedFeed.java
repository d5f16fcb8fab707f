package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.LogObserver;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import java.util.ArrayList;
import java.util.List;

/**
 * Forwards the log's events to all subscribed listeners. A late subscriber is notified immediately if this node is the
 * leader, so the log may be opened before its listeners exist.
 */
public final class AppliedFeed implements LogObserver {

    private final List<AppliedListener> listeners = new ArrayList<>();
    private CoordinatorState latest = CoordinatorState.empty();
    private long latestIndex;
    private volatile boolean isLeader;

    /** Whether this node is the leader and has applied all earlier entries. Never blocks. */
    public boolean isLeader() {
        return isLeader;
    }

    /** Returns the log index of the entry that listeners are receiving, or have received last. */
    public synchronized long latestIndex() {
        return latestIndex;
    }

    public synchronized void subscribe(AppliedListener listener) {
        listeners.add(listener);
        if (isLeader) {
            listener.onLeaderReady(latest);
        }
    }

    @Override
    public synchronized void onApplied(long index, List<Effect> effects, CoordinatorState after) {
        latest = after;
        latestIndex = index;
        listeners.forEach(listener -> listener.onApplied(effects, after));
    }

    @Override
    public synchronized void onLeaderReady(long term) {
        isLeader = true;
        listeners.forEach(listener -> listener.onLeaderReady(latest));
    }

    @Override
    public synchronized void onNotLeader() {
        isLeader = false;
        listeners.forEach(AppliedListener::onNotLeader);
    }
}
