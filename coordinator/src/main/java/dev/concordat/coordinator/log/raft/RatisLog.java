package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.health.DiskMonitor;
import dev.concordat.coordinator.health.HeapMonitor;
import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.ClusterMembership;
import dev.concordat.coordinator.log.CommitGate;
import dev.concordat.coordinator.log.Halt;
import dev.concordat.coordinator.log.LeaderRelay;
import dev.concordat.coordinator.log.LogIndeterminateException;
import dev.concordat.coordinator.log.LogObserver;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.LogRefusedException.Reason;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.Replica;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.log.SerialFilter;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ReadIndexHeartbeats;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link ReplicatedLog} implementation on Apache Ratis. An instance is one node of one cluster. */
public final class RatisLog implements ReplicatedLog {

    /** Maximum number of this node's appends in flight. Further appends are rejected. */
    static final int MAX_APPENDS_IN_FLIGHT = 1_024;

    private static final Logger LOGGER = LoggerFactory.getLogger(RatisLog.class);

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration TRANSFER_RETRY_INTERVAL = Duration.ofSeconds(5);

    private final RaftServer server;
    private final CoordinatorStateMachine machine;
    private final Replica replica;
    private final EntrySender sender;
    private final RetryingAppender appender;
    private final LinearizableReader reader;
    private final RatisRelay relay;
    private final @Nullable ClockComparison clockComparison;
    private final CommitGate gate;
    private final LogStatusReader status;
    private final NodeVitals vitals;
    private final Watchdog watchdog;
    private final ReplicationMonitor replication;
    private final RatisMembership ratisMembership;
    private final ExecutorService executor;
    private final Semaphore inFlight = new Semaphore(MAX_APPENDS_IN_FLIGHT);
    private final ForwardingTracker forwardingTracker;
    private volatile boolean closed;
    /** The earliest time of the next search for a node with free disk space. */
    private volatile Deadline nextTransferAttempt = Deadline.after(Duration.ZERO);

    private RatisLog(
            RaftOptions options,
            List<LogObserver> observers,
            NodeVitals vitals,
            Halt halt,
            DiskMonitor.DiskProbe diskProbe)
            throws IOException {
        NodeIdentity identity = new NodeIdentity(options);
        RaftTransport transport = RaftTransport.of(options);
        if (!options.joining() && !identity.hasParticipated()) {
            WipedNodeCheck.refuseIfKnown(options, transport);
        }
        identity.check();

        this.vitals = vitals;
        this.replica = new Replica(options.node(), new SecureRandom().nextLong(), observers);
        AppendPipeline pipeline = AppendPipeline.of(options, replica);
        this.forwardingTracker = pipeline.forwardingTracker();
        this.executor = pipeline.executor();
        this.gate = pipeline.batcher().gate();
        EntryPreprocessor entryPreprocessor =
                new EntryPreprocessor(options.clock(), vitals, replica, forwardingTracker);
        MembershipCheck membershipCheck = new MembershipCheck(identity, transport, halt);
        this.machine = new CoordinatorStateMachine(replica, entryPreprocessor, membershipCheck, halt);
        this.server = RaftServerStarter.start(options, transport, pipeline, machine);
        identity.markJoined();
        RaftServer.Division division =
                server.getDivision(RaftSettings.group(options).getGroupId());
        membershipCheck.onStarted(division);

        this.sender = new EntrySender(server, division, pipeline.batcher(), transport);
        this.appender = new RetryingAppender(replica, sender, options.timing());
        this.reader = new LinearizableReader(sender, replica, options.timing().leaderTimeout(), executor);
        this.relay = new RatisRelay(division, machine, transport, executor);
        PeerContacts contacts = new PeerContacts();
        this.clockComparison = options.clock() instanceof ClusterClock clock
                ? new ClockComparison(division, transport, clock, reader, contacts)
                : null;
        this.status = new LogStatusReader(division, options.clock(), membershipCheck, contacts);
        this.ratisMembership = new RatisMembership(division, transport, options.self(), contacts);
        DiskMonitor disk = new DiskMonitor(options.dataDir(), options.minFreeBytes(), diskProbe, vitals);
        HeapMonitor heap = new HeapMonitor(vitals.heapProbe(), vitals);
        this.watchdog = new Watchdog(
                division,
                replica::appliedCommands,
                pipeline.appends()::failures,
                disk,
                heap,
                this::takeSnapshotAsync,
                this::transferOnLowDisk,
                vitals,
                membershipCheck,
                halt);
        watchdog.start();
        this.replication = new ReplicationMonitor(division, sender, vitals, membershipCheck);
    }

    /**
     * Opens this node's log and joins the cluster, without waiting for a leader. The observers start to receive the
     * snapshot and entries before this method returns.
     *
     * @throws LogStartException if the directory belongs to another node, has lost its log or is damaged, or the port
     *     is in use
     */
    public static RatisLog open(RaftOptions options, List<LogObserver> observers, NodeVitals vitals, Halt halt) {
        return open(
                options,
                observers,
                vitals,
                halt,
                () -> Files.getFileStore(options.dataDir()).getUsableSpace());
    }

    static RatisLog open(
            RaftOptions options,
            List<LogObserver> observers,
            NodeVitals vitals,
            Halt halt,
            DiskMonitor.DiskProbe diskProbe) {
        // Ratis exits the process if its port is in use. Here that is a startup failure like any other.
        ExitUtils.disableSystemExit();
        AtomicFileOutputStream.requireForcedDirectory();
        ReadIndexHeartbeats.requireEachReadConfirmed();
        if (!SerialFilter.install()) {
            LOGGER.warn("Only jdk.serialFilter limits what this node deserializes from other nodes, because Java's"
                    + " filter factory was already set or in use. Make sure that it ends with !*, or remove it");
        }
        try {
            return new RatisLog(options, observers, vitals, halt, diskProbe);
        } catch (LogStartException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            File directory = options.raftDir().toFile();
            if (directory.exists() && directory.getUsableSpace() < options.minFreeBytesAtStart()) {
                throw new LogStartException(
                        "the disk of " + options.dataDir() + " has less than " + options.minFreeBytesAtStart()
                                + " bytes free, an eighth of concordat.disk.min-free. Free some space, or lower that"
                                + " property, and start again. Do not delete the log.",
                        e);
            }
            throw new LogStartException(
                    "the log of node " + options.node() + " in " + options.raftDir() + " cannot be opened: "
                            + rootCause(e)
                            + ". If the disk is faulty, fix it and start again: the log may be intact. A damaged log is"
                            + " never repaired in place: while a majority of the other nodes is running, remove this"
                            + " node and add it under a new concordat.node-id with an empty concordat.data-dir.",
                    e);
        }
    }

    private static Throwable rootCause(Throwable e) {
        return e.getCause() == null ? e : rootCause(e.getCause());
    }

    @Override
    public CompletableFuture<List<Reply>> append(List<Command> commands) {
        return appendOn(executor, commands);
    }

    @Override
    public CompletableFuture<List<Reply>> appendAndWait(List<Command> commands) {
        return appendOn(Runnable::run, commands);
    }

    private CompletableFuture<List<Reply>> appendOn(Executor appendExecutor, List<Command> commands) {
        if (commands.isEmpty()) {
            throw new IllegalArgumentException("an entry has at least one command");
        }
        if (closed) {
            return CompletableFuture.failedFuture(stoppingException());
        }
        if (!inFlight.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    new LogRefusedException(Reason.OVERLOADED, "too many appends are in flight"));
        }
        List<Command> copy = List.copyOf(commands);
        try {
            return CompletableFuture.supplyAsync(() -> appender.append(copy), appendExecutor)
                    .whenComplete((replies, failure) -> inFlight.release());
        } catch (RejectedExecutionException closedMeanwhile) {
            inFlight.release();
            return CompletableFuture.failedFuture(stoppingException());
        }
    }

    @Override
    public CompletableFuture<CoordinatorState> read() {
        if (closed) {
            return CompletableFuture.failedFuture(stoppingException());
        }
        try {
            return reader.read();
        } catch (RejectedExecutionException closedMeanwhile) {
            return CompletableFuture.failedFuture(stoppingException());
        }
    }

    @Override
    public CoordinatorState applied() {
        return replica.applied().state();
    }

    @Override
    public boolean hasForwardedRequests() {
        return forwardingTracker.hasRecentTransactions();
    }

    /** Returns the relay to the leader, which is closed with this log. */
    public LeaderRelay relay() {
        return relay;
    }

    /** Returns the gate in front of the entries that this node appends as the leader. */
    public CommitGate gate() {
        return gate;
    }

    /** Returns the membership operations, which are usable until this log is closed. */
    public ClusterMembership membership() {
        return ratisMembership;
    }

    @Override
    public boolean isReadyLeader() {
        return status.isReadyLeader();
    }

    @Override
    public LogStatus status() {
        return status.read();
    }

    @Override
    public long takeSnapshot() {
        try {
            machine.writeSnapshot();
            SnapshotManagementRequest request = SnapshotManagementRequest.newCreate(
                    sender.client(),
                    server.getId(),
                    server.getGroupIds().iterator().next(),
                    EntrySender.newCallId(),
                    SNAPSHOT_TIMEOUT.toMillis(),
                    1);
            RaftClientReply reply =
                    server.snapshotManagementAsync(request).get(SNAPSHOT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (reply.isSuccess()) {
                return reply.getLogIndex();
            }
            throw new LogRefusedException(Reason.UNAVAILABLE, "no snapshot was taken", reply.getException());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LogRefusedException(Reason.UNAVAILABLE, "interrupted", e);
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw new LogRefusedException(Reason.UNAVAILABLE, "no snapshot was taken", e);
        }
    }

    /** Takes a snapshot in the background, which frees the disk space of the entries that it replaces. */
    private void takeSnapshotAsync() {
        executor.execute(() -> {
            try {
                takeSnapshot();
            } catch (RuntimeException | Error e) {
                LOGGER.atWarn().setCause(e).log("Could not take a snapshot to free disk space");
            }
        });
    }

    /** Tries to transfer leadership to a node with free disk space. Called every second while disk space is low. */
    private void transferOnLowDisk() {
        if (status().role() != LogStatus.RaftRole.LEADER) {
            vitals.setOtherDisksLow(false);
        } else if (nextTransferAttempt.isExpired()) {
            nextTransferAttempt = Deadline.after(TRANSFER_RETRY_INTERVAL);
            executor.execute(() -> vitals.setOtherDisksLow(!ratisMembership.transferToNodeWithSpace(status())));
        }
    }

    @Override
    public void close() {
        if (!closed) {
            transferLeadershipBeforeStop();
            shutdown();
        }
    }

    /** Stops without notifying the other nodes. */
    void shutdown() {
        closed = true;
        watchdog.close();
        replication.close();
        machine.markStopping();
        try (executor;
                sender;
                relay;
                clockComparison) {
            server.close();
            executor.shutdownNow();
        } catch (IOException e) {
            throw new LogIndeterminateException("The Raft log did not close cleanly", e);
        }
    }

    /** Returns the server that receives the requests of other nodes. */
    RaftServer server() {
        return server;
    }

    /** Transfers leadership, so that the other nodes and their callers need not wait for an election. */
    void transferLeadershipBeforeStop() {
        ratisMembership.transferToAnyFollower(status());
    }

    private static LogRefusedException stoppingException() {
        return new LogRefusedException(Reason.UNAVAILABLE, "this node is stopping");
    }
}
