package dev.concordat.coordinator.history;

import dev.concordat.coordinator.log.LogObserver;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.Finished;
import dev.concordat.coordinator.transaction.LogTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Queues completed transactions for the history while this node is the leader. The queue is bounded, and transactions
 * that do not fit are read from the state later. Thread-safe; no method waits for a database.
 */
public final class HistoryQueue implements LogObserver {

    /** About ten megabytes. */
    private static final int CAPACITY = 10_000;

    /** A small limit, because operators act manually. */
    private static final int MAX_ACTIONS = 1_000;

    /** The next unit to write. Processed in order, the parts omit nothing. */
    sealed interface WriteTask {

        /** Returns the log time since which this part has been waiting. */
        LogTime since();

        /** All transactions that the state retains and that are not in the history yet. */
        record CatchUp(CoordinatorState state) implements WriteTask {
            @Override
            public LogTime since() {
                return state.now();
            }
        }

        /**
         * The given transactions, in order of completion.
         *
         * @param until no other transaction that completed before this time is missing
         */
        record Batch(List<Finished> transactions, LogTime until) implements WriteTask {
            @Override
            public LogTime since() {
                return transactions.isEmpty() ? until : transactions.getFirst().completedAt();
            }
        }
    }

    private final int capacity;
    private final @Nullable ActionFile file;
    private final Deque<Finished> finished = new ArrayDeque<>();

    /** Kept on every node, leader or not, because an operator action may itself transfer leadership. */
    private final Deque<OperatorAction> pendingActions = new ArrayDeque<>();

    private CoordinatorState latest = CoordinatorState.empty();
    private @Nullable CoordinatorState catchUpState;
    private boolean isLeader;
    private boolean overflowed;

    /**
     * Creates a backlog.
     *
     * @param file holds the operator actions from before this node restarted, which the log may replay again
     */
    HistoryQueue(ActionFile file) {
        this(CAPACITY, file);
        file.read().forEach(this::add);
    }

    HistoryQueue(int capacity, @Nullable ActionFile file) {
        this.capacity = capacity;
        this.file = file;
    }

    @Override
    public synchronized void onApplied(long index, List<Effect> effects, CoordinatorState after) {
        // After a rewind of log time, the stored position is in the future. A catch-up resets it.
        overflowed |= isLeader && after.now().isBefore(latest.now());
        latest = after;
        for (Effect effect : effects) {
            if (effect instanceof Effect.Completed completed) {
                add(completed.transaction());
            } else if (effect instanceof Effect.OriginAdded named) {
                add(named.transaction());
            } else if (effect instanceof Effect.OperatorActed action) {
                add(OperatorAction.of(action));
            }
        }
    }

    private void add(Finished transaction) {
        if (isLeader && !overflowed) {
            overflowed = finished.size() == capacity;
            if (!overflowed) {
                finished.add(transaction);
            }
        }
    }

    private void add(OperatorAction operatorAction) {
        pendingActions.remove(operatorAction); // The log replay at startup may repeat it.
        if (pendingActions.size() == MAX_ACTIONS) {
            pendingActions.remove();
        }
        pendingActions.add(operatorAction);
    }

    /**
     * Keeps the current state, whose transactions may be forgotten before the database can be queried for the missing
     * ones.
     */
    @Override
    public synchronized void onLeaderReady(long term) {
        clear();
        isLeader = true;
        catchUpState = latest;
    }

    @Override
    public synchronized void onNotLeader() {
        clear();
        isLeader = false;
    }

    synchronized boolean isLeader() {
        return isLeader;
    }

    private void clear() {
        finished.clear();
        overflowed = false;
        catchUpState = null;
    }

    /** Removes and returns the next part; null if this node is not the leader. */
    synchronized @Nullable WriteTask take(int limit) {
        if (!isLeader) {
            return null;
        }
        if (catchUpState == null && overflowed && finished.isEmpty()) {
            overflowed = false;
            catchUpState = latest;
        }
        if (catchUpState != null) {
            WriteTask catchUp = new WriteTask.CatchUp(catchUpState);
            catchUpState = null;
            return catchUp;
        }
        List<Finished> batch = new ArrayList<>();
        while (batch.size() < limit && !finished.isEmpty()) {
            batch.add(finished.remove());
        }
        boolean drained = finished.isEmpty() && !overflowed;
        return new WriteTask.Batch(
                batch, drained ? latest.now() : batch.getLast().completedAt());
    }

    /**
     * Returns the part with which to retry a failed write. After a queue overflow it is based on the latest state, so
     * that an old state and the transactions that only it retains do not stay in memory for a whole database outage.
     */
    synchronized WriteTask forRetry(WriteTask writeTask) {
        return overflowed && writeTask instanceof WriteTask.CatchUp ? new WriteTask.CatchUp(latest) : writeTask;
    }

    /**
     * Returns the operator actions that this node has not {@linkplain #markRecorded recorded}; empty unless it is the
     * leader.
     */
    synchronized List<OperatorAction> actions() {
        return isLeader ? unrecorded() : List.of();
    }

    private synchronized List<OperatorAction> unrecorded() {
        return List.copyOf(pendingActions);
    }

    /**
     * Saves the operator actions that this node has not recorded, leader or not, so that they survive a restart. Blocks
     * on disk I/O.
     */
    void saveActions() {
        if (file != null) {
            file.save(this::unrecorded);
        }
    }

    /** Saves the operator actions, which the log will not replay after the snapshot. */
    @Override
    public void beforeSnapshot() {
        saveActions();
    }

    synchronized void markRecorded(List<OperatorAction> actions) {
        pendingActions.removeIf(Set.copyOf(actions)::contains);
    }

    /** Whether at least {@code threshold} transactions are queued, or some must be read from the state. */
    synchronized boolean hasBacklog(int threshold) {
        return catchUpState != null || overflowed || finished.size() >= threshold;
    }

    /** Returns the latest state applied on this node. */
    synchronized CoordinatorState latest() {
        return latest;
    }

    /** Returns the log time since which the oldest item has been waiting; null if there is none. */
    synchronized @Nullable LogTime waitingSince() {
        if (catchUpState != null) {
            return catchUpState.now();
        }
        return finished.isEmpty() ? null : finished.getFirst().completedAt();
    }
}
