package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.FinishesHeader;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the orders for branches that their initiator commits itself ({@link FinishesHeader}), so that one order
 * confirms many commits. Only the timing of a delivery changes (S12, S21), so nothing here is durable: a new leader
 * delivers from the state immediately. Times are milliseconds of the dispatcher's clock. Thread-safe, and never blocks.
 */
public final class DelayedDeliveries {

    /** Limits both maps. Announcements are left behind by followers and by commits that are rejected or repeated. */
    static final int MAX_TRANSACTIONS = 2_048;

    private static final int MAX_NAME_LENGTH = 256;
    private static final long NEVER = Long.MAX_VALUE;
    private static final long IMMEDIATELY = 0;

    private final LinkedHashMap<TransactionId, String> announced = new LinkedHashMap<>();
    private final Map<TransactionId, List<Effect>> held = new LinkedHashMap<>();
    private long dueAt = NEVER;
    private Runnable listener = () -> {};

    /** Sets the listener that runs when {@link #dueAt} becomes earlier. It must not block. */
    public synchronized void setListener(Runnable newListener) {
        listener = newListener;
    }

    /** Records, before the decision, that the instance with this channel or name will commit the branches itself. */
    public synchronized void announce(TransactionId id, String finisher) {
        if (finisher.length() <= MAX_NAME_LENGTH) {
            announced.put(id, finisher);
        }
        if (announced.size() > MAX_TRANSACTIONS) {
            announced.pollFirstEntry();
        }
    }

    /** Ends the delay of a transaction, because a request waits for its branches. */
    public synchronized void release(TransactionId id) {
        announced.remove(id);
        if (held.containsKey(id)) {
            advanceDueTime(IMMEDIATELY);
        }
    }

    /** Makes all held deliveries due, and cancels the delay of the commits that are in flight. */
    public synchronized void releaseAll() {
        announced.clear();
        if (!held.isEmpty()) {
            advanceDueTime(IMMEDIATELY);
        }
    }

    /** Holds the deliveries of announced commits, and returns the other effects of the entry. */
    public synchronized List<Effect> hold(List<Effect> effects, CoordinatorState state, long now) {
        if (announced.isEmpty()) {
            return effects;
        }
        List<Effect> others = new ArrayList<>();
        List<TransactionId> decided = new ArrayList<>();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Deliver order && tryHold(order.delivery(), state, now)) {
                decided.add(order.delivery().transaction());
            } else {
                others.add(effect);
            }
        }
        decided.forEach(announced::remove);
        return others;
    }

    private boolean tryHold(Delivery delivery, CoordinatorState state, long now) {
        Instance finisher = finisherOf(delivery, state);
        if (finisher == null || held.size() >= MAX_TRANSACTIONS) {
            return false;
        }
        // That instance remembers the result. Any other would have to query the database.
        Delivery addressed = new Delivery(
                delivery.transaction(),
                delivery.branch(),
                delivery.participant(),
                null,
                finisher.instance(),
                delivery.decision(),
                delivery.attempts(),
                delivery.trace(),
                delivery.step());
        held.computeIfAbsent(delivery.transaction(), id -> new ArrayList<>()).add(new Effect.Deliver(addressed));
        advanceDueTime(now + FinishesHeader.MAX_DELAY.toMillis());
        return true;
    }

    /** Lock holders are exempt, because only the acknowledgements release their locks. */
    private @Nullable Instance finisherOf(Delivery delivery, CoordinatorState state) {
        String name = announced.get(delivery.transaction());
        if (name == null
                || delivery.decision() != Decision.COMMIT
                || delivery.callback() != null
                || state.locks().isHolder(delivery.transaction())) {
            return null;
        }
        for (Instance instance : state.directory().of(delivery.participant())) {
            if ((name.equals(instance.channel()) || name.equals(instance.instance())) && instance.isUp(state.now())) {
                return instance;
            }
        }
        return null;
    }

    private void advanceDueTime(long time) {
        if (time < dueAt) {
            dueAt = time;
            listener.run();
        }
    }

    /** Returns when the held deliveries are due; {@link Long#MAX_VALUE} if there are none. */
    public synchronized long dueAt() {
        return dueAt;
    }

    /** Removes and returns all held deliveries once the oldest is due. */
    public synchronized List<Effect> takeDue(long now) {
        return now < dueAt ? List.of() : drain();
    }

    private List<Effect> drain() {
        List<Effect> due = new ArrayList<>();
        held.values().forEach(due::addAll);
        clear();
        return due;
    }

    /** Drops the held deliveries. Call it before the outstanding ones are read from the state. */
    public synchronized void clear() {
        held.clear();
        dueAt = NEVER;
    }
}
