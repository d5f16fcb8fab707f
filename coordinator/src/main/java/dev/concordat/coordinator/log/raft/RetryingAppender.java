package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.LogIndeterminateException;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.Replica;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs one append, from the first attempt to the replies, on a thread of its own. Attempts are repeated within the
 * limits of {@link RaftOptions.Timing}. A duplicate entry is harmless, because commands are idempotent, and the first
 * copy provides the replies.
 */
final class RetryingAppender {

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

    private final Replica replica;
    private final EntrySender sender;
    private final RaftOptions.Timing timing;

    RetryingAppender(Replica replica, EntrySender sender, RaftOptions.Timing timing) {
        this.replica = replica;
        this.sender = sender;
        this.timing = timing;
    }

    /**
     * Blocks until the replies are available. Fails like {@link dev.concordat.coordinator.log.ReplicatedLog#append}.
     */
    List<Reply> append(List<Command> commands) {
        Replica.PendingAppend pending = replica.registerAppend();
        try {
            byte[] entry = EntryCodec.encodeWithinLimits(replica.entry(pending, commands));
            return appendWithRetries(pending, entry);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LogIndeterminateException("interrupted while the entry was being appended", e);
        } finally {
            replica.unregisterAppend(pending);
        }
    }

    private List<Reply> appendWithRetries(Replica.PendingAppend pending, byte[] entry) throws InterruptedException {
        Deadline leaderDeadline = Deadline.after(timing.leaderTimeout());
        Deadline deadline = Deadline.after(timing.appendTimeout());
        long callId = EntrySender.newCallId();
        AppendAttempt.@Nullable Unknown unknown = null;
        while (true) {
            switch (sender.attempt(callId, pending, entry, deadline.remainingAtMost(timing.leaderTimeout()))) {
                case AppendAttempt.Succeeded succeeded -> {
                    return awaitReplies(pending, deadline);
                }
                case AppendAttempt.Unknown indeterminate -> unknown = indeterminate;
                case AppendAttempt.Refused refused -> {
                    if (unknown == null
                            && (leaderDeadline.isExpired() || refused.reason().isLackOfSpace())) {
                        throw new LogRefusedException(refused.reason(), refused.message());
                    }
                }
            }
            // Wait briefly before resending: an earlier attempt may have succeeded meanwhile.
            if (tryAwaitReplies(pending, RETRY_INTERVAL)) {
                return pending.replies().join();
            }
            if (deadline.isExpired()) {
                throw new LogIndeterminateException(
                        "the entry may be in the log of a leader that did not respond",
                        unknown == null ? null : unknown.cause());
            }
        }
    }

    private static boolean tryAwaitReplies(Replica.PendingAppend pending, Duration timeout)
            throws InterruptedException {
        try {
            pending.replies().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException timedOut) {
            return false;
        } catch (ExecutionException impossible) {
            throw new IllegalStateException("replies do not fail", impossible);
        }
    }

    /**
     * Waits for this node to apply an entry that the leader has applied. That happens unless this node is partitioned
     * or receives a snapshot instead.
     */
    private static List<Reply> awaitReplies(Replica.PendingAppend pending, Deadline deadline)
            throws InterruptedException {
        try {
            return pending.replies().get(deadline.remaining().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw new LogIndeterminateException("the entry is committed, but not applied on this node in time", e);
        }
    }
}
