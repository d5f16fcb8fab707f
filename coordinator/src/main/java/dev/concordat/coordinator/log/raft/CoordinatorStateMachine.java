package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.Halt;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.log.Replica;
import dev.concordat.coordinator.transaction.CoordinatorState;
import java.io.IOException;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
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
    static final ByteString KNOWN = ByteString.copyFromUtf8("known");

    /** The query for whether this node has disk space for new work. No node name has this form. */
    static final String ROOM = "?room";

    private final Replica replica;
    private final Intake intake;
    private final Halt halt;
    private final SnapshotFiles files = new SnapshotFiles();
    private final SnapshotWriter snapshots = new SnapshotWriter(files, this::pointToWrite);
    /** Ensures that one thread at a time drives the replica, because Ratis reports lost leadership on any thread. */
    private final ReentrantLock driving = new ReentrantLock();

    private volatile SnapshotWriter.Point point =
            new SnapshotWriter.Point(TermIndex.INITIAL_VALUE, CoordinatorState.empty());
    private volatile boolean stopping;
    private volatile @Nullable StorageGuard storage;
    private volatile @Nullable MembershipCheck membershipCheck;
    private volatile Function<ByteString, CompletableFuture<Message>> relayed =
            request -> CompletableFuture.completedFuture(Message.EMPTY);

    CoordinatorStateMachine(Replica replica, Intake intake, Halt halt) {
        this.replica = replica;
        this.intake = intake;
        this.halt = halt;
    }

    /** Sets the listener for membership changes and for the log closing itself. */
    void tell(MembershipCheck listener) {
        membershipCheck = listener;
    }

    /** Sets the handler for {@link RatisRelay} requests. */
    void relayTo(Function<ByteString, CompletableFuture<Message>> handler) {
        relayed = handler;
    }

    /**
     * Marks the start of shutdown: Ratis may now close this machine, and the last snapshot is written synchronously.
     */
    void stopping() {
        stopping = true;
        @Nullable MembershipCheck told = membershipCheck;
        if (told != null) {
            told.stopping();
        }
    }

    /** Writes a snapshot of the newest state. The caller then makes Ratis request a snapshot, which publishes it. */
    void writeSnapshot() throws IOException {
        snapshots.write();
    }

    /** Waits until no entry is half applied, because the snapshot must contain every entry that has been replied to. */
    private SnapshotWriter.Point pointToWrite() {
        SnapshotWriter.Point reached;
        driving.lock();
        try {
            reached = point;
        } finally {
            driving.unlock();
        }
        replica.beforeSnapshot();
        return reached;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        getLifeCycle().startAndTransition(() -> {
            super.initialize(server, groupId, storage);
            this.storage = StorageGuard.watch(storage, halt);
            files.init(storage);
            load();
            LogGap.refuse(
                    storage.getStorageDir().getCurrentDir().toPath(), point.at().getIndex());
        });
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        try {
            snapshots.install(() -> {
                files.forceInstalled();
                load();
            });
        } catch (IOException | RuntimeException | Error e) {
            halt.halt("the snapshot installed by the leader cannot be loaded", e);
            throw e;
        }
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    private void load() throws IOException {
        @Nullable CoordinatorState state = files.load();
        if (state == null) {
            return;
        }
        TermIndex at = Objects.requireNonNull(files.getLatestSnapshot()).getTermIndex();
        drive(() -> replica.install(at.getIndex(), state));
        setLastAppliedTermIndex(at);
        point = new SnapshotWriter.Point(at, state);
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        return intake.take(request, this);
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        intake.appending(transaction);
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
            drive(() -> {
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
            FlushEvent.of(index);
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
        point = new SnapshotWriter.Point(
                TermIndex.valueOf(term, index), replica.applied().state());
    }

    /**
     * Responds to a query. An empty query is a linearizable read, for which only the time of the response matters.
     * {@link #ROOM} checks for free disk space. Any other text is a node name, and checks whether that node has
     * announced itself, so a version that does not know a query responds with no.
     */
    @Override
    public CompletableFuture<Message> query(Message request) {
        if (request.getContent().startsWith(RatisRelay.PREFIX)) {
            return relayed.apply(request.getContent().substring(RatisRelay.PREFIX.size()));
        }
        String asked = request.getContent().toStringUtf8();
        boolean yes = asked.equals(ROOM)
                ? intake.hasRoom()
                : !asked.isEmpty() && replica.applied().state().nodes().find(asked) != null;
        return CompletableFuture.completedFuture(yes ? Message.valueOf(KNOWN) : Message.EMPTY);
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
        DivisionInfo info = info();
        long term = info.getCurrentTerm();
        try {
            drive(() -> replica.leading(term));
        } catch (RuntimeException | Error e) {
            // A leader whose observers missed this would silently deliver nothing. That is fine only at shutdown.
            if (!stopping) {
                halt.halt("leadership cannot be taken over", e);
            }
            throw e;
        }
        if (!info.isLeader() || info.getCurrentTerm() != term) {
            // Deposed during the notification, so the notification of lost leadership may have come first.
            drive(replica::notLeading);
        }
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        drive(replica::notLeading);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        if (!member.getPeerId().equals(leader)) {
            drive(replica::notLeading);
        }
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
        @Nullable MembershipCheck told = membershipCheck;
        if (told == null) {
            return;
        }
        try {
            told.membersChanged();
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
            guard.end();
        }
        haltUnlessStopping();
    }

    /** Ratis closes itself after some failures, and after a pause so long that its state may be out of date. */
    private void haltUnlessStopping() {
        if (stopping) {
            return;
        }
        @Nullable MembershipCheck told = membershipCheck;
        if (told == null) {
            halt.halt("the log closed itself", null);
        } else {
            told.closedByItself();
        }
    }

    private DivisionInfo info() {
        try {
            return getServer().join().getDivision(getGroupId()).getInfo();
        } catch (IOException e) {
            throw new IllegalStateException("a running machine has a division", e);
        }
    }

    private void drive(Runnable step) {
        driving.lock();
        try {
            step.run();
        } finally {
            driving.unlock();
        }
    }
}
