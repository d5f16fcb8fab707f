package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.log.LogIndeterminateException;
import dev.concordat.coordinator.log.LogObserver;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Transition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The log as one incarnation of a node sees it: the applied entries and the pending appends and reads. */
final class SimulatedLog implements ReplicatedLog {

    private static final long APPEND_TIMEOUT = 1_200;
    private static final long READ_TIMEOUT = 800;
    private static final int FAR_BEHIND = 12;

    private final SimulationContext context;
    private final SimulatedNode node;
    private final long incarnation;
    private final LogObserver observer;
    private final Map<Long, CompletableFuture<List<Reply>>> waiting = new TreeMap<>();
    private final List<PendingRead> pendingReads = new ArrayList<>();
    private CoordinatorState state;
    private long applied;
    private long sequence;
    private boolean catchingUp;

    private record PendingRead(long from, CompletableFuture<CoordinatorState> response) {}

    /**
     * Creates the log of an incarnation.
     *
     * @param applied the number of entries that the state contains
     */
    SimulatedLog(
            SimulationContext context,
            SimulatedNode node,
            long incarnation,
            CoordinatorState state,
            long applied,
            LogObserver observer) {
        this.context = context;
        this.node = node;
        this.incarnation = incarnation;
        this.state = state;
        this.applied = applied;
        this.observer = observer;
    }

    /** Returns whether no append or read is pending. */
    boolean isIdle() {
        return waiting.isEmpty() && pendingReads.isEmpty();
    }

    /** Returns the number of applied entries. */
    long size() {
        return applied;
    }

    @Override
    public CoordinatorState applied() {
        return state;
    }

    @Override
    public CompletableFuture<List<Reply>> append(List<Command> commands) {
        CompletableFuture<List<Reply>> response = new CompletableFuture<>();
        if (node.crashesAt(CrashPoint.NODE_BEFORE_APPEND)) {
            return response;
        }
        int target = node.believesToLead() ? node.number : context.raft.leader();
        if (target < 0) {
            node.after(1, () -> refuse(response, LogRefusedException.Reason.NO_LEADER));
            return response;
        }
        long number = ++sequence;
        waiting.put(number, response);
        LogEntry entry =
                new LogEntry(node.name(), incarnation, number, state.nodes().level(), LogTime.ZERO, commands);
        ByteBuffer bytes = ByteBuffer.wrap(EntryCodec.encodeWithinLimits(entry));
        node.after(APPEND_TIMEOUT, () -> failIndeterminate(number));
        if (target == node.number) {
            node.after(1, () -> propose(target, entry, bytes));
        } else {
            context.network.send(node.number, target, () -> propose(target, entry, bytes));
        }
        node.crashesAt(CrashPoint.NODE_AFTER_APPEND);
        return response;
    }

    private void propose(int target, LogEntry entry, ByteBuffer bytes) {
        LogRefusedException.Reason refusal = refusal(target, bytes);
        if (refusal == null) {
            if (context.is(Mutation.RESPONDS_BEFORE_QUORUM)) {
                respondEarly(entry);
            }
            return;
        }
        Runnable arrival = () -> {
            CompletableFuture<List<Reply>> response = waiting.remove(entry.sequence());
            if (response != null && node.log() == this) {
                refuse(response, refusal);
            }
        };
        if (target == node.number) {
            arrival.run();
        } else {
            context.network.send(target, node.number, arrival);
        }
    }

    private LogRefusedException.@Nullable Reason refusal(int target, ByteBuffer bytes) {
        if (!context.nodes[target].isUp()) {
            return LogRefusedException.Reason.UNAVAILABLE;
        }
        LogRefusedException.Reason refusal = context.raft.propose(target, bytes);
        return refusal == null && context.is(Mutation.REFUSES_APPENDED_ENTRY)
                ? LogRefusedException.Reason.UNAVAILABLE
                : refusal;
    }

    private void respondEarly(LogEntry entry) {
        CompletableFuture<List<Reply>> response = waiting.remove(entry.sequence());
        if (response != null) {
            List<Reply> replies = new ArrayList<>();
            entry.commands()
                    .forEach(command -> replies.add(context.core
                            .apply(state, command, entry.leaderTime())
                            .reply()));
            node.after(0, () -> response.complete(replies));
        }
    }

    private static void refuse(CompletableFuture<?> response, LogRefusedException.Reason reason) {
        response.completeExceptionally(new LogRefusedException(reason, "refused"));
    }

    private void failIndeterminate(long number) {
        boolean kept = context.is(Mutation.LEAKS_ABANDONED_APPENDS);
        CompletableFuture<List<Reply>> response = kept ? waiting.get(number) : waiting.remove(number);
        if (response != null) {
            context.cover(CoverageGoal.APPEND_INDETERMINATE);
            response.completeExceptionally(new LogIndeterminateException("no answer in time", null));
        }
    }

    @Override
    public CompletableFuture<CoordinatorState> read() {
        CompletableFuture<CoordinatorState> response = new CompletableFuture<>();
        if (context.is(Mutation.READS_ARE_STALE)) {
            node.after(1, () -> response.complete(state));
            return response;
        }
        int target = node.believesToLead() ? node.number : context.raft.leader();
        if (target < 0) {
            node.after(1, () -> refuse(response, LogRefusedException.Reason.NO_LEADER));
            return response;
        }
        node.after(READ_TIMEOUT, () -> {
            if (!response.isDone()) {
                refuse(response, LogRefusedException.Reason.UNAVAILABLE);
            }
        });
        Runnable requested = () -> {
            if (context.raft.confirmsLeadership(target)) {
                long from = context.raft.size();
                Runnable reported = () -> waitFor(from, response);
                if (target == node.number) {
                    reported.run();
                } else {
                    context.network.send(target, node.number, reported);
                }
            }
        };
        if (target == node.number) {
            node.after(2, requested);
        } else {
            context.network.send(node.number, target, requested);
        }
        return response;
    }

    private void waitFor(long from, CompletableFuture<CoordinatorState> response) {
        if (node.log() == this && !response.isDone()) {
            pendingReads.add(new PendingRead(from, response));
            completeReads();
        }
    }

    private void completeReads() {
        for (PendingRead pendingRead : List.copyOf(pendingReads)) {
            if (pendingRead.from() <= applied) {
                pendingReads.remove(pendingRead);
                pendingRead.response().complete(state);
            }
        }
    }

    /** Signals that there may be entries to apply. */
    void catchUp() {
        boolean follows = node.number != context.raft.leader();
        boolean tooLate =
                context.is(Mutation.FOLLOWER_NEVER_CATCHES_UP) && follows && context.raft.size() - applied > 6;
        if (catchingUp || applied >= context.raft.size() || tooLate) {
            return;
        }
        catchingUp = true;
        boolean reached = node.number == context.raft.leader()
                || (context.raft.leader() >= 0 && !context.network.isCut(context.raft.leader(), node.number));
        node.after(reached ? node.lag() : 200, () -> {
            catchingUp = false;
            if (reached) {
                applyCommitted();
            }
            catchUp();
        });
    }

    private void applyCommitted() {
        boolean follows = node.number != context.raft.leader();
        if (follows && context.raft.size() - applied > FAR_BEHIND && context.random.nextBoolean()) {
            install();
            return;
        }
        for (int i = 0; i < 4 && applied < context.raft.size() && node.log() == this; i++) {
            if (follows
                    && context.is(Mutation.FOLLOWER_APPLIES_OUT_OF_ORDER)
                    && applied + 1 < context.raft.size()
                    && context.oneIn(4)) {
                state = replay(applied + 1, context.raft.at(applied + 1));
            }
            apply(context.raft.at(applied));
        }
    }

    private void install() {
        context.cover(CoverageGoal.SNAPSHOT_INSTALLED);
        applied = context.raft.size();
        state = new Snapshot(context.raft.frontier(), applied).restored(context.core);
        observer.onApplied(applied, List.of(), state);
        node.applied(applied);
        completeReads();
    }

    private void apply(RaftModel.CommittedEntry next) {
        List<Effect> effects = new ArrayList<>();
        List<Reply> replies = new ArrayList<>();
        LogEntry entry = next.entry();
        for (Command command : entry.commands()) {
            Transition step = context.core.apply(state, command, entry.leaderTime());
            state = step.state();
            replies.add(step.reply());
            effects.addAll(step.effects());
        }
        SafetyChecks.require(replies.equals(next.replies()), () -> "S18: the replies differ at " + applied);
        SafetyChecks.require(effects.equals(next.effects()), () -> "S18: the effects differ at " + applied);
        SafetyChecks.sameTouched(next, replies, state, applied);
        applied++;
        observer.onApplied(applied, effects, state);
        node.applied(applied);
        if (node.crashesAt(CrashPoint.NODE_AFTER_APPLY)) {
            return;
        }
        if (entry.incarnation() == incarnation && entry.origin().equals(node.name())) {
            CompletableFuture<List<Reply>> response = waiting.remove(entry.sequence());
            if (response != null) {
                node.after(0, () -> response.complete(replies));
            }
        }
        completeReads();
    }

    private CoordinatorState replay(long index, RaftModel.CommittedEntry committed) {
        CoordinatorState replayed = state;
        LogEntry entry = committed.entry();
        for (Command command : entry.commands()) {
            replayed = context.core.apply(replayed, command, entry.leaderTime()).state();
        }
        context.trace.mark(index);
        return replayed;
    }

    /** Applies an entry without a quorum, which a deposed leader must never do. */
    void applyAlone(LogEntry entry) {
        List<Reply> replies = new ArrayList<>();
        for (Command command : entry.commands()) {
            Transition step = context.core.apply(state, command, entry.leaderTime());
            state = step.state();
            replies.add(step.reply());
        }
        CompletableFuture<List<Reply>> response = waiting.remove(entry.sequence());
        if (response != null) {
            node.after(0, () -> response.complete(replies));
        }
    }

    @Override
    public boolean isReadyLeader() {
        return context.sharesVotes && node.isReady();
    }

    @Override
    public LogStatus status() {
        throw new UnsupportedOperationException("nobody asks for it here");
    }

    @Override
    public long takeSnapshot() {
        throw new UnsupportedOperationException("nobody asks for it here");
    }

    @Override
    public void close() {}
}
