package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.TransactionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the liveness properties of protocol.md after healing, each with its own time limit. The limits count from when
 * there is a leader. The time until then is L4, and is random in this model.
 */
final class LivenessChecks {

    /** The interval between checks. */
    static final long TICK = 250;

    private static final long LED = 20_000;
    private static final long DECIDED = 5_000;
    private static final long RESOLVED = 30_000;
    static final long CAUGHT_UP = 10_000;

    /** The longest transaction timeout, plus the time to learn of it. */
    private static final long HELD = 9_000;

    private final SimulationContext context;
    private final long healed;
    private final Map<BranchKey, Long> prepared = new LinkedHashMap<>();
    private final Map<BranchKey, Long> inDoubt = new LinkedHashMap<>();
    private final Map<BranchKey, Long> held = new LinkedHashMap<>();
    private final Map<TransactionId, Long> unfinished = new TreeMap<>();
    private final long[] behind = new long[Network.NODES];
    private long led;
    private long level;

    LivenessChecks(SimulationContext context) {
        this.context = context;
        this.healed = context.eventQueue.now();
        this.led = healed;
        this.level = healed;
    }

    /**
     * Checks the time limits.
     *
     * @param ahead whether log time is ahead of true time, which delays deadlines
     */
    void check(boolean ahead) {
        long now = context.eventQueue.now();
        List<BranchKey> open = context.checks.heldOpen();
        held.keySet().retainAll(open);
        open.forEach(key -> within(now - since(held, key, now), HELD, "L12: held open beyond its time: " + key));
        int leader = context.raft.leader();
        if (leader < 0 || !context.nodes[leader].isReady()) {
            SafetyChecks.require(now - healed < LED, () -> "L7: nobody leads");
            led = now;
            level = now;
            prepared.clear();
            inDoubt.clear();
            unfinished.clear();
            return;
        }
        level = ahead ? now : level;
        transactions(now);
        branches(now);
        for (SimulatedNode node : context.nodes) {
            behind[node.number] = node.log().size() == context.raft.size() ? now : Math.max(behind[node.number], led);
            within(now - behind[node.number], CAUGHT_UP, "L10: " + node.name() + " never catches up");
        }
    }

    private void transactions(long now) {
        unfinished.keySet().retainAll(context.raft.frontier().table().unfinished());
        for (TransactionId id : context.raft.frontier().table().unfinished()) {
            GlobalTransaction known = context.raft.frontier().table().find(id);
            if (known instanceof Active active) {
                long due = active.deadline().millis() - SimulationContext.START;
                within(now - Math.max(due, level), DECIDED, "L1: never decided: " + known);
            } else {
                within(now - since(unfinished, id, now), RESOLVED, "L2: never ends: " + known);
            }
        }
    }

    private void branches(long now) {
        List<BranchKey> left = context.checks.inDoubt();
        prepared.keySet().retainAll(left);
        for (BranchKey key : left) {
            if (context.checks.isDecided(key.transaction())) {
                within(now - since(inDoubt, key, now), RESOLVED, "L2: still in doubt: " + key);
            }
            within(now - since(prepared, key, now), RESOLVED, "L3: nobody resolves: " + key);
        }
        inDoubt.entrySet().removeIf(entry -> {
            boolean done = !left.contains(entry.getKey());
            if (done) {
                context.coverage.drained(now - entry.getValue());
            }
            return done;
        });
    }

    private static <K> long since(Map<K, Long> map, K key, long now) {
        Long before = map.putIfAbsent(key, now);
        return before == null ? now : before;
    }

    private static void within(long since, long limit, String description) {
        SafetyChecks.require(since <= limit, () -> description);
    }
}
