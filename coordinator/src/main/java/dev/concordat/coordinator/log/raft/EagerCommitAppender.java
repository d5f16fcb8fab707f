package dev.concordat.coordinator.log.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import jdk.jfr.FlightRecorder;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Sends entries and heartbeats to one follower, and sends a new commit index immediately if the follower has waiting
 * callers. Ratis sends it only with the next entry or heartbeat, which can take half an election timeout (as of Ratis
 * 3.3.1; see ADR 41).
 *
 * <p>It sends no entries until the appends that this node received as a follower have finished. One of them may be
 * truncating the log, and until then Ratis counts the leader's new entries as flushed (S5; see ADR 13).
 *
 * <p>It sends the snapshot instead of entries that the snapshot has superseded. If a node installs a snapshot while its
 * log has uncommitted entries beyond it, Ratis also keeps those before it, until the next purge.
 */
final class EagerCommitAppender extends GrpcLogAppender {

    private final ForwardingTracker forwardingTracker;
    private final CompletableFuture<Void> appendsAsFollower;
    private final AwaitForSignal signal = new StickySignal();
    /** The commit index last sent. Each value is sent at most once, regardless of the follower's reply. */
    private volatile long lastSentCommit = -1;

    private volatile boolean sendingSnapshot;
    private volatile boolean resendDue;
    private volatile boolean stopped;

    EagerCommitAppender(
            RaftServer.Division server,
            LeaderState leader,
            FollowerInfo follower,
            ForwardingTracker forwardingTracker,
            CompletableFuture<Void> appendsAsFollower) {
        super(server, leader, follower);
        this.forwardingTracker = forwardingTracker;
        this.appendsAsFollower = appendsAsFollower;
        var unused = appendsAsFollower.thenRun(signal::signal);
    }

    /**
     * Lets a deposed leader continue without waiting for this appender's thread. Ratis would wait up to five seconds while
     * it holds the server's lock, which blocks votes, the next leader's entries and the {@link Watchdog}. A request is sent
     * only if it was complete before this call, and therefore before the next leader could change the log or its commit index.
     */
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        stopped = true;
        CompletableFuture<LifeCycle.State> ended = super.stopAsync();
        // A server that closes must wait, because it closes the log next.
        return getServer().getInfo().isAlive() ? CompletableFuture.completedFuture(LifeCycle.State.CLOSING) : ended;
    }

    @Override
    public boolean hasAppendEntries() {
        return appendsAsFollower.isDone() && super.hasAppendEntries();
    }

    @Override
    public boolean shouldInstallSnapshot(boolean hasSnapshot) {
        return needsSupersededEntries() || super.shouldInstallSnapshot(hasSnapshot);
    }

    @Override
    public @Nullable TermIndex getPrevious(long nextIndex) {
        @Nullable TermIndex snapshot = supersedingSnapshot(nextIndex - 1);
        if (snapshot == null) {
            return super.getPrevious(nextIndex);
        }
        return snapshot.getIndex() == nextIndex - 1 ? snapshot : null;
    }

    private boolean needsSupersededEntries() {
        return supersedingSnapshot(getFollower().getNextIndex()) != null;
    }

    /** Returns the snapshot's last entry if the snapshot covers this index and the log contradicts the snapshot. */
    private @Nullable TermIndex supersedingSnapshot(long index) {
        @Nullable SnapshotInfo snapshot = getServer().getStateMachine().getLatestSnapshot();
        if (snapshot == null || index > snapshot.getIndex()) {
            return null;
        }
        @Nullable TermIndex logged = getRaftLog().getTermIndex(snapshot.getIndex());
        return logged == null || logged.equals(snapshot.getTermIndex()) ? null : snapshot.getTermIndex();
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return signal;
    }

    /**
     * A signal that is kept until it is awaited. Ratis loses a signal sent between the check and the wait, which delays
     * an entry until the next heartbeat.
     */
    static final class StickySignal extends AwaitForSignal {

        private final Semaphore signals = new Semaphore(0);

        StickySignal() {
            super("appender");
        }

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            boolean isSignalled = signals.tryAcquire(time, unit);
            signals.drainPermits();
            return isSignalled;
        }

        @Override
        public void signal() {
            signals.release();
        }
    }

    /** Ratis calls this before it decides whether to send anything, and again before it decides what to send. */
    @Override
    public long getHeartbeatWaitTimeMs() {
        return shouldSendCommitIndex() ? 0 : super.getHeartbeatWaitTimeMs();
    }

    /**
     * Whether a new commit index should be sent now. While entries are in flight, a heartbeat conveys no commit index,
     * and the reply to those entries wakes this appender.
     */
    private boolean shouldSendCommitIndex() {
        return getRaftLog().getLastCommittedIndex()
                        > Math.max(lastSentCommit, getFollower().getCommitIndex())
                && !hasAppendEntries()
                && !hasPendingDataRequests()
                && forwardingTracker.isRecent(getFollowerId());
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        if (stopped) {
            return null;
        }
        sendingSnapshot = false;
        rewindIfDue();
        boolean withholdsEntries = !appendsAsFollower.isDone() || needsSupersededEntries();
        if (withholdsEntries && !heartbeat && getHeartbeatWaitTimeMs() > 0) {
            // Each reply wakes this appender, so heartbeats that are not due would follow each other without a pause.
            return null;
        }
        long committed = getRaftLog().getLastCommittedIndex();
        boolean conveysCommitIndex = !hasPendingDataRequests();
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat || withholdsEntries);
        if (stopped) {
            // Ratis reads the commit index after its check of the term, so it may be the next leader's. The follower
            // would commit this leader's entries up to that index, although the next leader has replaced them.
            return null;
        }
        if (request != null) {
            if (conveysCommitIndex || request.getEntriesCount() > 0) {
                lastSentCommit = committed;
            }
            // Loading an event class initializes JFR's metadata, which slows down the start.
            if (FlightRecorder.isInitialized()) {
                MessageEvent.emit(getFollowerId(), request.getEntriesCount());
            }
        }
        return request;
    }

    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(String requestId, SnapshotInfo snapshot) {
        sendingSnapshot = true;
        return super.newInstallSnapshotRequests(requestId, snapshot);
    }

    /**
     * Returns the leader's current view of the follower.
     *
     * @param maxResponseAge the maximum age of a response that counts as recent
     */
    LeaderPolicy.Follower sample(Duration maxResponseAge) {
        boolean responsive = getFollower().getLastRpcResponseTime().elapsedTimeMs() <= maxResponseAge.toMillis();
        return new LeaderPolicy.Follower(getFollowerId().toString(), acknowledged(), responsive, sendingSnapshot);
    }

    private long acknowledged() {
        return Math.max(getFollower().getMatchIndex(), getFollower().getCommitIndex());
    }

    /** Recovers a lost acknowledgement of the last entry, which no heartbeat replaces. */
    void resendLastEntry() {
        resendDue = true;
        notifyLogAppender();
    }

    /** Runs under the lock with which Ratis guards the follower's next index. */
    private void rewindIfDue() {
        if (resendDue && !hasPendingDataRequests()) {
            resendDue = false;
            long last = getRaftLog().getNextIndex() - 1;
            if (acknowledged() < last) {
                getFollower().computeNextIndex(next -> Math.min(next, last));
            }
        }
    }
}
