package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Reply;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory, single-node log that is the leader from the start. Every entry goes through the codec and the same
 * {@link Replica} as in production. Appends are applied before {@link #append} returns. Tests script failures in
 * advance.
 */
public final class FakeLog implements ReplicatedLog {

    /** The outcome of the next append. */
    public enum AppendOutcome {
        APPLIED,
        /** Not appended, and reported as refused. */
        REFUSED,
        /** Applied, but reported as an unknown outcome. */
        APPLIED_AND_INDETERMINATE,
        /** Lost, and reported as an unknown outcome. */
        LOST_AND_INDETERMINATE
    }

    private static final String NODE = "n1";

    private final InstantSource clock;
    private final Replica replica;
    private @Nullable Long term = 1L;
    private long entries;
    private long last = Replica.NO_INDEX;
    private long reads;
    private boolean follows;
    private long snapshot = Replica.NO_INDEX;
    private AppendOutcome next = AppendOutcome.APPLIED;
    private boolean closed;

    public FakeLog(InstantSource clock, LogObserver... observers) {
        this.clock = clock;
        this.replica = new Replica(NODE, 1, List.of(observers));
        replica.notifyLeaderReady(1);
    }

    /** Replaces the state, as a snapshot does. */
    public synchronized void install(CoordinatorState state) {
        replica.install(++last, state);
    }

    /** Sets the outcome of the next append only. */
    public synchronized FakeLog next(AppendOutcome appendOutcome) {
        next = appendOutcome;
        return this;
    }

    /** Makes this node the leader of a later term. */
    public synchronized void lead(long newTerm) {
        term = newTerm;
        replica.notifyLeaderReady(newTerm);
    }

    /** Gives up leadership. Appends are refused until this node leads again. */
    public synchronized void stepDown() {
        term = null;
        replica.notifyNotLeader();
    }

    /** Acts as a follower that forwards its appends and reads to a leader. */
    public synchronized void follow() {
        follows = true;
    }

    @Override
    public synchronized boolean isReadyLeader() {
        return term != null && !follows;
    }

    /** Returns the number of linearizable reads so far. */
    public synchronized long reads() {
        return reads;
    }

    /** Returns the number of entries appended so far. */
    public synchronized long entries() {
        return entries;
    }

    @Override
    public CompletableFuture<List<Reply>> append(List<Command> commands) {
        Replica.PendingAppend pendingAppend = replica.registerAppend();
        try {
            byte[] bytes = EntryCodec.encodeWithinLimits(replica.entry(pendingAppend, commands));
            synchronized (this) {
                AppendOutcome appendOutcome = next;
                next = AppendOutcome.APPLIED;
                if (closed || term == null || appendOutcome == AppendOutcome.REFUSED) {
                    throw new LogRefusedException(LogRefusedException.Reason.NO_LEADER, "refused by order of the test");
                }
                if (appendOutcome != AppendOutcome.LOST_AND_INDETERMINATE) {
                    apply(bytes);
                }
                if (appendOutcome != AppendOutcome.APPLIED) {
                    throw new LogIndeterminateException("lost by order of the test", null);
                }
            }
            return CompletableFuture.completedFuture(pendingAppend.replies().join());
        } catch (LogException e) {
            return CompletableFuture.failedFuture(e);
        } finally {
            replica.unregisterAppend(pendingAppend);
        }
    }

    private void apply(byte[] bytes) {
        LogTime time = new LogTime(clock.millis());
        byte[] stamp = EntryCodec.timeStamp(time);
        ByteBuffer stamped = ByteBuffer.allocate(bytes.length + stamp.length)
                .put(bytes)
                .put(stamp)
                .flip();
        replica.apply(++last, EntryCodec.decode(stamped));
        entries++;
    }

    @Override
    public synchronized CompletableFuture<CoordinatorState> read() {
        reads++;
        return CompletableFuture.completedFuture(applied());
    }

    @Override
    public CoordinatorState applied() {
        return replica.applied().state();
    }

    @Override
    public synchronized LogStatus status() {
        LogStatus.RaftRole raftRole = term == null ? LogStatus.RaftRole.FOLLOWER : LogStatus.RaftRole.LEADER;
        return new LogStatus(
                NODE,
                term == null ? null : NODE,
                term == null ? 0 : term,
                raftRole,
                term != null,
                List.of(new LogStatus.Member(
                        NODE, raftRole, "localhost:0", last, Instant.ofEpochMilli(clock.millis()), null)),
                new LogStatus.Indices(last, last, last, snapshot));
    }

    @Override
    public synchronized long takeSnapshot() {
        replica.beforeSnapshot();
        snapshot = last;
        return snapshot;
    }

    @Override
    public synchronized void close() {
        closed = true;
        replica.notifyNotLeader();
    }
}
