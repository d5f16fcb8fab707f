package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Transition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of the state. It applies entries in order, returns the replies to local callers, and notifies the
 * observers. Every log implementation drives a replica, so that all of them apply entries identically.
 *
 * <p>Only one thread at a time may apply entries, install snapshots or report leadership changes. All other methods are
 * thread-safe.
 */
public final class Replica {

    /** The index before the first entry. */
    public static final long NO_INDEX = -1;

    /**
     * A state and the index of the entry that produced it.
     *
     * @param index the last entry contained, or {@link #NO_INDEX}
     */
    public record AppliedState(long index, CoordinatorState state) {}

    /**
     * An append whose caller is waiting for the replies.
     *
     * @param replies completed by the thread that applies entries, so a direct dependent must do no more than wake
     *     another thread
     * @param reachedLog whether the entry may be in this node's own log. A leader reports "not leader" both for rejected
     *     calls and for entries that were in its log when it lost leadership, and only this distinguishes the two
     */
    public record PendingAppend(long sequence, CompletableFuture<List<Reply>> replies, AtomicBoolean reachedLog) {}

    private final String node;
    private final long incarnation;
    private final List<LogObserver> observers;
    private final AtomicLong sequences = new AtomicLong();
    private final AtomicLong commands = new AtomicLong();
    private final ConcurrentMap<Long, PendingAppend> pendingAppends = new ConcurrentHashMap<>();
    private volatile AppliedState appliedState = new AppliedState(NO_INDEX, CoordinatorState.empty());

    /**
     * Creates a replica with an empty state.
     *
     * @param incarnation unique for each start of the node, so that replies to an earlier incarnation are discarded
     */
    public Replica(String node, long incarnation, List<LogObserver> observers) {
        this.node = node;
        this.incarnation = incarnation;
        this.observers = List.copyOf(observers);
    }

    public AppliedState applied() {
        return appliedState;
    }

    /** Returns how many commands this process has applied, which also grows in the middle of an entry. */
    public long appliedCommands() {
        return commands.get();
    }

    /** Registers a pending append. {@link #entry} creates the entry that completes it, {@link #unregisterAppend} abandons it. */
    public PendingAppend registerAppend() {
        PendingAppend pending =
                new PendingAppend(sequences.incrementAndGet(), new CompletableFuture<>(), new AtomicBoolean());
        pendingAppends.put(pending.sequence(), pending);
        return pending;
    }

    public LogEntry entry(PendingAppend pending, List<Command> commands) {
        return new LogEntry(
                node,
                incarnation,
                pending.sequence(),
                appliedState.state().nodes().level(),
                LogTime.ZERO,
                commands);
    }

    /** Records that the entry may be in this node's log from now on, if a local caller is waiting for it. */
    public void markAppended(LogEntry entry) {
        @Nullable PendingAppend pending = isLocal(entry) ? pendingAppends.get(entry.sequence()) : null;
        if (pending != null) {
            pending.reachedLog().set(true);
        }
    }

    /** Whether this incarnation of the node created the entry. */
    public boolean isLocal(LogEntry entry) {
        return entry.incarnation() == incarnation && entry.origin().equals(node);
    }

    public void unregisterAppend(PendingAppend pending) {
        pendingAppends.remove(pending.sequence());
    }

    /**
     * Applies one entry. A duplicate is applied like any other entry, because commands are idempotent, but its replies
     * are discarded.
     *
     * @param index greater than that of any entry applied before
     * @throws NewerLevelException if the entry raises the feature level above that of this version
     */
    public void apply(long index, LogEntry entry) {
        requireAfter(index, appliedState.index());
        CoordinatorState state = appliedState.state();
        List<List<Reply>> replies = new ArrayList<>();
        List<Effect> effects = new ArrayList<>();
        List<LogEntry> parts = entry.parts();
        for (LogEntry part : parts) {
            List<Reply> partReplies = new ArrayList<>(part.commands().size());
            for (Command command : part.commands()) {
                Transition transition = Protocol.apply(state, command, entry.leaderTime());
                state = transition.state();
                commands.incrementAndGet();
                partReplies.add(transition.reply());
                effects.addAll(transition.effects());
            }
            replies.add(partReplies);
        }
        CoordinatorState after = state;
        FeatureLevels.require(after.nodes().level(), "the cluster");
        appliedState = new AppliedState(index, after);
        observers.forEach(observer -> observer.onApplied(index, List.copyOf(effects), after));
        for (int i = 0; i < parts.size(); i++) {
            reply(parts.get(i), replies.get(i));
        }
    }

    /** Replaces the state with that of a snapshot, at startup or because this node has fallen behind. */
    public void install(long index, CoordinatorState state) {
        requireAfter(index, appliedState.index());
        appliedState = new AppliedState(index, state);
        observers.forEach(observer -> observer.onApplied(index, List.of(), state));
    }

    public void notifyLeaderReady(long term) {
        observers.forEach(observer -> observer.onLeaderReady(term));
    }

    public void notifyNotLeader() {
        observers.forEach(LogObserver::onNotLeader);
    }

    /** Notifies the observers that a snapshot of the applied state is about to be written. Any thread may call this. */
    public void beforeSnapshot() {
        observers.forEach(LogObserver::beforeSnapshot);
    }

    private void reply(LogEntry entry, List<Reply> replies) {
        @Nullable PendingAppend pending = isLocal(entry) ? pendingAppends.remove(entry.sequence()) : null;
        if (pending != null) {
            pending.replies().complete(List.copyOf(replies));
        }
    }

    private static void requireAfter(long index, long last) {
        if (index <= last) {
            throw new IllegalStateException("entry " + index + " comes after entry " + last + " was applied");
        }
    }
}
