package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.Halt;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.log.Replica;
import dev.concordat.coordinator.transaction.CoordinatorState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import jdk.jfr.FlightRecorder;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the {@link Replica} to the Ratis state machine interface. A failure to apply, read or write halts the node
 * (R9).
 */
final class CoordinatorStateMachine extends BaseStateMachine {

    /** The positive response to a query. */
    static final ByteString YES = ByteString.copyFromUtf8("known");

    /** The query for whether this node has disk space for new work. No node name has this form. */
    static final String FREE_SPACE_QUERY = "?room";

    private final Replica replica;
    private final EntryPreprocessor entryPreprocessor;
    private final MembershipCheck membershipCheck;
    private final Halt halt;
    private final SnapshotFiles files = new SnapshotFiles();
    private final SnapshotWriter snapshots = new SnapshotWriter(files, this::checkpointToWrite);
    /** Ensures that one thread at a time drives the replica, because Ratis reports lost leadership on any thread. */
    private final ReentrantLock replicaLock = new ReentrantLock();

    private volatile SnapshotWriter.Checkpoint checkpoint =
            new SnapshotWriter.Checkpoint(TermIndex.INITIAL_VALUE, CoordinatorState.empty());
    private volatile boolean stopping;
    private volatile @Nullable StorageGuard storage;
    private volatile Function<ByteString, CompletableFuture<Message>> relayHandler =
            request -> CompletableFuture.completedFuture(Message.EMPTY);

    CoordinatorStateMachine(
            Replica replica, EntryPreprocessor entryPreprocessor, MembershipCheck membershipCheck, Halt halt) {
        this.replica = replica;
        this.entryPreprocessor = entryPreprocessor;
        this.membershipCheck = membershipCheck;
        this.halt = halt;
    }

    /** Sets the handler for {@link RatisRelay} requests. */
    void setRelayHandler(Function<ByteString, CompletableFuture<Message>> handler) {
        relayHandler = handler;
    }

    /**
     * Marks the start of shutdown: Ratis may now close this machine, and the last snapshot is written synchronously.
     */
    void markStopping() {
        stopping = true;
        membershipCheck.markStopping();
    }

    /** Writes a snapshot of the newest state. The caller then makes Ratis request a snapshot, which publishes it. */
    void writeSnapshot() throws IOException {
        snapshots.write();
    }

    /** Waits until no entry is half applied, because the snapshot must contain every entry that has been replied to. */
    private SnapshotWriter.Checkpoint checkpointToWrite() {
        SnapshotWriter.Checkpoint current;
        replicaLock.lock();
        try {
            current = checkpoint;
        } finally {
            replicaLock.unlock();
        }
        replica.beforeSnapshot();
        return current;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        getLifeCycle().startAndTransition(() -> {
            super.initialize(server, groupId, storage);
            this.storage = StorageGuard.watch(storage, halt);
            files.init(storage);
            files.forceInstalled();
            load();
            LogSegments segments = new LogSegments(storage);
            segments.deleteCoveredBy(checkpoint.at());
            segments.requireNoGap(checkpoint.at().getIndex());
        });
    }

    /**
     * Called under the server's lock when a snapshot has been received, just before it replaces the old one and the log.
     * An exception leaves both in place, and the leader sends the snapshot again.
     */
    @Override
    public void pause() {
        RaftServer.Division division = division();
        RaftLog log = division.getRaftLog();
        if (log.getFlushIndex() < log.getNextIndex() - 1) {
            // DurableAppends does not know the entries that this node has appended as the leader.
            throw new IllegalStateException("the snapshot is rejected until earlier entries have reached the disk");
        }
        try {
            SnapshotDirectories.of(division.getRaftStorage()).forceReceived();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    /** Loads an installed snapshot. The {@link Watchdog} expects no progress while the state is {@code STARTING}. */
    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().transition(LifeCycle.State.STARTING);
        try {
            snapshots.install(() -> {
                files.forceInstalled();
                load();
            });
        } catch (IOException | RuntimeException | Error e) {
            halt.halt("the snapshot installed by the leader cannot be loaded", e);
            throw e;
        }
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    private void load() throws IOException {
        @Nullable CoordinatorState state = files.load();
        if (state == null) {
            return;
        }
        TermIndex at = Objects.requireNonNull(files.getLatestSnapshot()).getTermIndex();
        withReplicaLock(() -> replica.install(at.getIndex(), state));
        setLastAppliedTermIndex(at);
        checkpoint = new SnapshotWriter.Checkpoint(at, state);
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        return entryPreprocessor.process(request, this);
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        entryPreprocessor.beforeAppend(transaction);
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto proto = Objects.requireNonNull(transaction.getLogEntry());
        try {
            LogEntry entry = transaction.getStateMachineContext() instanceof LogEntry decoded
                    ? decoded
                    : EntryCodec.decode(
                            proto.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            withReplicaLock(() -> {
                replica.apply(proto.getIndex(), entry);
                advance(proto.getTerm(), proto.getIndex());
            });
            return CompletableFuture.completedFuture(Message.EMPTY);
        } catch (Throwable e) {
            halt.halt("entry " + proto.getIndex() + " cannot be applied", e);
            throw new IllegalStateException("entry " + proto.getIndex() + " cannot be applied", e);
        }
    }

    /** Called before each flush of the log. The entries count as flushed only after this has succeeded. */
    @Override
    public CompletableFuture<Void> flush(long index) {
        try {
            // Loading an event class initializes JFR's metadata, which slows down the start.
            if (FlightRecorder.isInitialized()) {
                FlushEvent.emit(index);
            }
            Objects.requireNonNull(storage, "initialized").forceNewSegments();
            return CompletableFuture.completedFuture(null);
        } catch (IOException | RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        advance(term, index);
    }

    private void advance(long term, long index) {
        updateLastAppliedTermIndex(term, index);
        checkpoint = new SnapshotWriter.Checkpoint(
                TermIndex.valueOf(term, index), replica.applied().state());
    }

    /**
     * Responds to a query. An empty query is a linearizable read, for which only the time of the response matters.
     * {@link #FREE_SPACE_QUERY} checks for free disk space. Any other text is a node name, and checks whether that node has
     * announced itself.
     */
    @Override
    public CompletableFuture<Message> query(Message request) {
        if (request.getContent().startsWith(RatisRelay.PREFIX)) {
            return relayHandler.apply(request.getContent().substring(RatisRelay.PREFIX.size()));
        }
        String query = request.getContent().toStringUtf8();
        if (query.equals(ClockComparison.QUERY)) {
            return CompletableFuture.completedFuture(Message.valueOf(Long.toString(entryPreprocessor.systemMillis())));
        }
        if (query.equals(ClockComparison.AGREED_QUERY)) {
            OptionalLong agreed = entryPreprocessor.agreedMillis();
            return CompletableFuture.completedFuture(
                    agreed.isEmpty() ? Message.EMPTY : Message.valueOf(Long.toString(agreed.getAsLong())));
        }
        boolean result = query.equals(FREE_SPACE_QUERY)
                ? entryPreprocessor.hasFreeSpace()
                : !query.isEmpty() && replica.applied().state().nodes().find(query) != null;
        return CompletableFuture.completedFuture(result ? Message.valueOf(YES) : Message.EMPTY);
    }

    @Override
    public long takeSnapshot() throws IOException {
        if (stopping) {
            snapshots.write();
        }
        return snapshots.publishOrStart();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return files;
    }

    @Override
    public void notifyLeaderReady() {
        DivisionInfo info = division().getInfo();
        long term = info.getCurrentTerm();
        try {
            withReplicaLock(() -> replica.notifyLeaderReady(term));
        } catch (RuntimeException | Error e) {
            // A leader whose observers missed this would silently deliver nothing. That is fine only at shutdown.
            if (!stopping) {
                halt.halt("leadership cannot be taken over", e);
            }
            throw e;
        }
        if (!info.isLeader() || info.getCurrentTerm() != term) {
            // Deposed during the notification, so the notification of lost leadership may have come first.
            withReplicaLock(replica::notifyNotLeader);
        }
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        withReplicaLock(replica::notifyNotLeader);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        if (!member.getPeerId().equals(leader)) {
            withReplicaLock(replica::notifyNotLeader);
        }
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
        try {
            membershipCheck.onMembersChanged();
        } catch (IOException e) {
            halt.halt("the node's identity cannot be written", e);
        }
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        halt.halt("the log cannot be written", cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        haltUnlessStopping();
    }

    @Override
    public void close() throws IOException {
        super.close();
        @Nullable StorageGuard guard = storage;
        if (guard != null) {
            guard.close();
        }
        haltUnlessStopping();
    }

    /** Ratis closes itself after some failures, and after a pause so long that its state may be out of date. */
    private void haltUnlessStopping() {
        if (!stopping) {
            membershipCheck.onUnexpectedClose();
        }
    }

    private RaftServer.Division division() {
        try {
            return getServer().join().getDivision(getGroupId());
        } catch (IOException e) {
            throw new IllegalStateException("a running machine has a division", e);
        }
    }

    private void withReplicaLock(Runnable step) {
        replicaLock.lock();
        try {
            step.run();
        } finally {
            replicaLock.unlock();
        }
    }
}
