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
public final class Backlog implements LogObserver {

    /** About ten megabytes. */
    private static final int CAPACITY = 10_000;

    /** A small limit, because operators act manually. */
    private static final int MOST_ACTIONS = 1_000;

    /** The next unit to write. Processed in order, the parts omit nothing. */
    sealed interface Part {

        /** Returns the log time since which this part has been waiting. */
        LogTime since();

        /** All transactions that the state retains and that are not in the history yet. */
        record All(CoordinatorState state) implements Part {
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
        record Ended(List<Finished> transactions, LogTime until) implements Part {
            @Override
            public LogTime since() {
                return transactions.isEmpty() ? until : transactions.getFirst().completedAt();
            }
        }
    }

    private final int capacity;
    private final @Nullable ActionFile file;
    private final Deque<Finished> ended = new ArrayDeque<>();

    /** Kept on every node, leader or not, because an operator action may itself transfer leadership. */
    private final Deque<Action> acted = new ArrayDeque<>();

    private CoordinatorState latest = CoordinatorState.empty();
    private @Nullable CoordinatorState unread;
    private boolean leads;
    private boolean missed;

    /**
     * Creates a backlog.
     *
     * @param file holds the operator actions from before this node restarted, which the log may replay again
     */
    Backlog(ActionFile file) {
        this(CAPACITY, file);
        file.read().forEach(this::add);
    }

    /** Creates a backlog that keeps nothing across restarts. */
    Backlog(int capacity) {
        this(capacity, null);
    }

    private Backlog(int capacity, @Nullable ActionFile file) {
        this.capacity = capacity;
        this.file = file;
    }

    @Override
    public synchronized void applied(long index, List<Effect> effects, CoordinatorState after) {
        latest = after;
        for (Effect effect : effects) {
            if (effect instanceof Effect.Completed completed) {
                add(completed.transaction());
            } else if (effect instanceof Effect.OperatorActed action) {
                add(Action.of(action));
            }
        }
    }

    private void add(Finished transaction) {
        if (leads && !missed) {
            missed = ended.size() == capacity;
            if (!missed) {
                ended.add(transaction);
            }
        }
    }

    private void add(Action action) {
        acted.remove(action); // The log replay at startup may repeat it.
        if (acted.size() == MOST_ACTIONS) {
            acted.remove();
        }
        acted.add(action);
    }

    /**
     * Keeps the current state, whose transactions may be forgotten before the database can be queried for the missing
     * ones.
     */
    @Override
    public synchronized void leading(long term) {
        clear();
        leads = true;
        unread = latest;
    }

    @Override
    public synchronized void notLeading() {
        clear();
        leads = false;
    }

    private void clear() {
        ended.clear();
        missed = false;
        unread = null;
    }

    /** Removes and returns the next part; null if this node is not the leader. */
    synchronized @Nullable Part take(int limit) {
        if (!leads) {
            return null;
        }
        if (unread == null && missed && ended.isEmpty()) {
            missed = false;
            unread = latest;
        }
        if (unread != null) {
            Part all = new Part.All(unread);
            unread = null;
            return all;
        }
        List<Finished> some = new ArrayList<>();
        while (some.size() < limit && !ended.isEmpty()) {
            some.add(ended.remove());
        }
        boolean isAll = ended.isEmpty() && !missed;
        return new Part.Ended(some, isAll ? latest.now() : some.getLast().completedAt());
    }

    /**
     * Returns the part with which to retry a failed write. After a queue overflow it is based on the latest state, so
     * that an old state and the transactions that only it retains do not stay in memory for a whole database outage.
     */
    synchronized Part again(Part part) {
        return missed && part instanceof Part.All ? new Part.All(latest) : part;
    }

    /**
     * Returns the operator actions that this node has not {@linkplain #recorded recorded}; empty unless it is the
     * leader.
     */
    synchronized List<Action> actions() {
        return leads ? unrecorded() : List.of();
    }

    private synchronized List<Action> unrecorded() {
        return List.copyOf(acted);
    }

    /**
     * Saves the operator actions that this node has not recorded, leader or not, so that they survive a restart. Blocks
     * on disk I/O.
     */
    void keepActions() {
        if (file != null) {
            file.keep(this::unrecorded);
        }
    }

    /** Saves the operator actions, which the log will not replay after the snapshot. */
    @Override
    public void beforeSnapshot() {
        keepActions();
    }

    synchronized void recorded(List<Action> actions) {
        acted.removeIf(Set.copyOf(actions)::contains);
    }

    /** Whether at least {@code many} transactions are queued, or some must be read from the state. */
    synchronized boolean isPressing(int many) {
        return unread != null || missed || ended.size() >= many;
    }

    /** Returns the latest state applied on this node. */
    synchronized CoordinatorState latest() {
        return latest;
    }

    /** Returns the log time since which the oldest item has been waiting; null if there is none. */
    synchronized @Nullable LogTime waitingSince() {
        if (unread != null) {
            return unread.now();
        }
        return ended.isEmpty() ? null : ended.getFirst().completedAt();
    }
}
