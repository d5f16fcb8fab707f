package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.NewWork;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Transition;
import dev.concordat.protocol.TransactionId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Models the guarantees of {@link dev.concordat.coordinator.log.ReplicatedLog} and nothing more: one order of committed
 * entries that is never lost. The leader can change with entries in flight, which may or may not survive; a deposed
 * leader may not know that yet; nodes apply entries when they learn of them. The Raft algorithm itself is not modelled.
 */
final class RaftModel {

    private static final long TICK = 250;
    private static final int NO_LEADER = -1;
    private static final int TIMEOUT_TICKS = 2;

    /** A committed entry as decoded from its bytes, and the result of applying it. */
    record CommittedEntry(LogEntry entry, List<Reply> replies, List<Effect> effects, CoordinatorState after) {}

    private final SimulationContext context;
    private final List<CommittedEntry> committed = new ArrayList<>();
    private final Deque<LogEntry> inFlight = new ArrayDeque<>();
    private CoordinatorState frontier;
    private int leader = NO_LEADER;
    private long term;
    private int ticksWithoutMajority;

    RaftModel(SimulationContext context) {
        this.context = context;
        this.frontier = context.first;
    }

    int leader() {
        return leader;
    }

    long size() {
        return committed.size();
    }

    CommittedEntry at(long index) {
        return committed.get((int) index);
    }

    /** Returns the state after all committed entries, whether or not any node has applied them. */
    CoordinatorState frontier() {
        return frontier;
    }

    void start() {
        elect((int) context.between(0, Network.NODES));
        tick();
    }

    private void tick() {
        if (leader != NO_LEADER && !leads()) {
            if (++ticksWithoutMajority > TIMEOUT_TICKS) {
                context.cover(CoverageGoal.LEADER_LOST_ITS_MAJORITY);
                depose();
            }
        } else {
            ticksWithoutMajority = 0;
        }
        if (leader == NO_LEADER && context.random.nextBoolean()) {
            electAnyone();
        }
        context.eventQueue.after(
                context.checks.isDraining()
                        ? 16 * TICK
                        : context.faults.healed() && leader != NO_LEADER ? 4 * TICK : TICK,
                this::tick);
    }

    /** A node that crashed and restarted is no longer the leader, however quick the restart. */
    private boolean leads() {
        return context.nodes[leader].isUp() && context.nodes[leader].believesToLead() && hasMajority(leader);
    }

    private boolean hasMajority(int node) {
        int reached = 0;
        for (SimulatedNode other : context.nodes) {
            if (other.isUp() && (other.number == node || context.network.isJoined(node, other.number))) {
                reached++;
            }
        }
        return reached > Network.NODES / 2;
    }

    /** Makes another node the leader, for no particular reason. */
    void changeLeader() {
        depose();
        electAnyone();
    }

    private void depose() {
        int old = leader;
        leader = NO_LEADER;
        ticksWithoutMajority = 0;
        if (old != NO_LEADER) {
            // The old leader learns of the change late, and acts as the leader until then.
            context.eventQueue.after(context.between(0, 2_500), () -> {
                if (leader != old) {
                    context.nodes[old].deposed();
                }
            });
        }
    }

    private void electAnyone() {
        List<Integer> able = new ArrayList<>();
        for (SimulatedNode node : context.nodes) {
            if (node.isUp() && hasMajority(node.number)) {
                able.add(node.number);
            }
        }
        if (!able.isEmpty()) {
            elect(able.get(context.random.nextInt(able.size())));
        }
    }

    private void elect(int node) {
        leader = node;
        term++;
        ticksWithoutMajority = 0;
        int survivors = inFlight.isEmpty() ? 0 : context.random.nextInt(inFlight.size() + 1);
        for (int i = 0; i < survivors; i++) {
            context.cover(CoverageGoal.ENTRY_SURVIVED_ITS_LEADER);
            commit(inFlight.removeFirst());
        }
        if (!inFlight.isEmpty()) {
            context.cover(CoverageGoal.ENTRY_TRUNCATED);
            context.log(null, () -> "truncated " + inFlight);
            inFlight.clear();
        }
        if (term > 1) {
            context.cover(CoverageGoal.LEADER_CHANGED);
        }
        context.log(null, () -> "node " + node + " leads term " + term);
        context.trace.mark(1_000 + node);
        context.nodes[node].elected(term, committed.size());
    }

    /**
     * Proposes an entry at a node that believes that it is the leader. The node appends the bytes followed by its
     * timestamp (R4), as {@code EntryPreprocessor} does.
     *
     * @param bytes the encoded entry
     * @return the reason for a rejection; null if the node appends the entry or believes that it does
     */
    LogRefusedException.@Nullable Reason propose(int at, ByteBuffer bytes) {
        if (at != leader) {
            context.cover(CoverageGoal.PROPOSAL_OF_A_DEPOSED_LEADER);
            if (context.is(Mutation.DEPOSED_LEADER_APPLIES_ALONE) && context.nodes[at].believesToLead()) {
                context.nodes[at].log().applyAlone(stamped(at, bytes));
            }
            return context.nodes[at].believesToLead() ? null : LogRefusedException.Reason.NO_LEADER;
        }
        if (!context.nodes[at].isReady()) {
            return LogRefusedException.Reason.NOT_READY;
        }
        LogEntry entry = stamped(at, bytes);
        LogRefusedException.Reason refusal = refusal(entry);
        if (refusal == null) {
            inFlight.addLast(entry);
            context.eventQueue.after(context.between(2, 14), () -> replicate(entry));
        }
        return refusal;
    }

    private LogRefusedException.@Nullable Reason refusal(LogEntry entry) {
        if (!context.faults.refusesAppend()) {
            return null;
        }
        boolean newWork = entry.commands().stream().anyMatch(NewWork::startsWork);
        context.cover(newWork ? CoverageGoal.SPACE_REFUSED : CoverageGoal.APPEND_REFUSED);
        return newWork ? LogRefusedException.Reason.NO_SPACE : LogRefusedException.Reason.UNAVAILABLE;
    }

    /** Decodes the entry once for all nodes, because decoding is pure. */
    private LogEntry stamped(int at, ByteBuffer bytes) {
        byte[] clock = EntryCodec.timeStamp(new LogTime(context.nodes[at].millis()));
        ByteBuffer stamped = ByteBuffer.allocate(bytes.remaining() + clock.length)
                .put(bytes.duplicate())
                .put(clock)
                .flip();
        return EntryCodec.decode(stamped);
    }

    private void replicate(LogEntry entry) {
        if (!isInFlight(entry)) {
            return;
        }
        if (leader == NO_LEADER || !leads()) {
            context.eventQueue.after(150, () -> replicate(entry));
            return;
        }
        LogEntry next;
        do {
            next = inFlight.removeFirst();
            commit(next);
        } while (!next.equals(entry));
    }

    private boolean isInFlight(LogEntry entry) {
        return inFlight.contains(entry);
    }

    private void commit(LogEntry entry) {
        List<Reply> replies = new ArrayList<>();
        List<Effect> effects = new ArrayList<>();
        for (Command command : entry.commands()) {
            Transition step = context.core.apply(frontier, command, entry.leaderTime());
            context.checks.applied(frontier, command, step);
            frontier = step.state();
            replies.add(step.reply());
            effects.addAll(step.effects());
        }
        committed.add(new CommittedEntry(entry, replies, effects, frontier));
        context.trace.mark(2_000 + effects.size());
        for (SimulatedNode node : context.nodes) {
            node.catchUp();
        }
    }

    /**
     * Returns whether this incarnation of the node proposed to commit the transaction, in an entry that is or may yet
     * be committed.
     */
    boolean hasProposalOf(String node, long incarnation, TransactionId id) {
        return inFlight.stream().anyMatch(entry -> isOf(entry, node, incarnation) && indexOfCommit(entry, id) >= 0)
                || committed.stream()
                        .anyMatch(done -> isOf(done.entry(), node, incarnation)
                                && indexOfCommit(done.entry(), id) >= 0
                                && done.replies().get(indexOfCommit(done.entry(), id)) instanceof Reply.Accepted);
    }

    private static boolean isOf(LogEntry entry, String node, long incarnation) {
        return entry.origin().equals(node) && entry.incarnation() == incarnation;
    }

    private static int indexOfCommit(LogEntry entry, TransactionId id) {
        for (int i = 0; i < entry.commands().size(); i++) {
            if (entry.commands().get(i) instanceof Command.DecideCommit commit
                    && commit.id().equals(id)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns whether the leader confirms that a read at this node is up to date. */
    boolean confirmsLeadership(int node) {
        return node == leader && context.nodes[node].isReady() && hasMajority(node);
    }
}
