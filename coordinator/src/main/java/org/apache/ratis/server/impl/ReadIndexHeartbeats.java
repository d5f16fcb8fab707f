package org.apache.ratis.server.impl;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * Confirms for each read that the leader still has a majority, using replies to appends sent after the read began.
 * Thread-safe.
 *
 * <p>This class shadows the class of the same name in Ratis 3.3.1, which reuses the confirmation of an earlier read at
 * the same commit index. With that class, a leader that was paused while another was elected serves stale reads (ADR
 * 16).
 */
public final class ReadIndexHeartbeats {

    /** Maximum lifetime of a read. Callers time out earlier. */
    private static final long TIMEOUT_SECONDS = 60;

    private final List<AppendEntriesListener> waiting = new ArrayList<>();
    private @Nullable Exception failure;

    ReadIndexHeartbeats() {}

    /** Fails to link if the Ratis class was loaded instead of this one, so that the node does not start. */
    public static void requireEachReadConfirmed() {}

    /** Registers a new read. Never returns null, because no earlier confirmation is valid for it. */
    synchronized AppendEntriesListener addAppendEntriesListener(
            long commitIndex, Function<Long, AppendEntriesListener> constructor) {
        AppendEntriesListener added = constructor.apply(commitIndex);
        if (failure == null) {
            waiting.add(added);
        } else {
            added.getFuture().completeExceptionally(failure);
        }
        return added;
    }

    /** Handles a follower's reply, and completes the reads that a majority has now confirmed. */
    void onAppendEntriesReply(
            LogAppender appender, AppendEntriesReplyProto reply, Predicate<Predicate<RaftPeerId>> hasMajority) {
        takeConfirmed(appender, reply, hasMajority).forEach(AppendEntriesListener::confirm);
    }

    private synchronized List<AppendEntriesListener> takeConfirmed(
            LogAppender appender, AppendEntriesReplyProto reply, Predicate<Predicate<RaftPeerId>> hasMajority) {
        List<AppendEntriesListener> confirmed = new ArrayList<>();
        for (Iterator<AppendEntriesListener> iterator = waiting.iterator(); iterator.hasNext(); ) {
            AppendEntriesListener listener = iterator.next();
            if (listener.future.isDone()) {
                iterator.remove();
            } else if (listener.receive(appender, reply) && hasMajority.test(listener::isConfirmedBy)) {
                iterator.remove();
                confirmed.add(listener);
            }
        }
        return confirmed;
    }

    /** Fails all reads, because the leader has stepped down or is stopping. */
    void failListeners(Exception reason) {
        takeAll(reason).forEach(listener -> listener.getFuture().completeExceptionally(reason));
    }

    private synchronized List<AppendEntriesListener> takeAll(Exception reason) {
        if (failure == null) {
            failure = reason;
        }
        List<AppendEntriesListener> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }

    /** One read that waits for its confirmation. Guarded by the lock of its {@link ReadIndexHeartbeats}. */
    static final class AppendEntriesListener {
        private final long commitIndex;
        private final CompletableFuture<Long> future = new CompletableFuture<>();
        /** Keyed by appender, not by follower, because an appender may be replaced and each has its own call ids. */
        private final IdentityHashMap<LogAppender, FollowerAck> acks = new IdentityHashMap<>();

        /** Sends a heartbeat to all followers immediately. */
        AppendEntriesListener(long commitIndex, Iterable<LogAppender> followers) {
            this.commitIndex = commitIndex;
            for (LogAppender follower : followers) {
                acks.put(follower, new FollowerAck(follower));
                follower.triggerHeartbeat();
            }
            // The caller has timed out long before this.
            var unused = future.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }

        /** Returns a future that completes with the commit index that may be read, or fails. */
        CompletableFuture<Long> getFuture() {
            return future;
        }

        private void confirm() {
            future.complete(commitIndex);
        }

        /** Records a reply, and returns whether it is a confirmation: a success of a call sent after the read began. */
        private boolean receive(LogAppender appender, AppendEntriesReplyProto reply) {
            if (!reply.getServerReply().getSuccess()) {
                return false;
            }
            FollowerAck follower = acks.computeIfAbsent(appender, FollowerAck::new);
            long callId = reply.getServerReply().getCallId();
            if (appender.getCallIdComparator().compare(callId, follower.firstCallId) < 0) {
                // An append that was being built when the read began may have replaced the heartbeat.
                appender.triggerHeartbeat();
                return false;
            }
            follower.confirmed = true;
            return true;
        }

        private boolean isConfirmedBy(RaftPeerId peer) {
            return acks.values().stream().anyMatch(ack -> ack.confirmed && ack.peer.equals(peer));
        }
    }

    private static final class FollowerAck {
        private final RaftPeerId peer;

        /** The appender's next call id when the read began, or when the appender was first seen. */
        private final long firstCallId;

        private boolean confirmed;

        FollowerAck(LogAppender appender) {
            this.peer = appender.getFollowerId();
            this.firstCallId = appender.getCallId();
        }
    }
}
