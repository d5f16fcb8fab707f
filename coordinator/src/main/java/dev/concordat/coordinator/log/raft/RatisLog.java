package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.health.DiskMonitor;
import dev.concordat.coordinator.health.HeapMonitor;
import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.health.OldGeneration;
import dev.concordat.coordinator.log.ClusterMembership;
import dev.concordat.coordinator.log.Halt;
import dev.concordat.coordinator.log.LeaderRelay;
import dev.concordat.coordinator.log.LogIndeterminateException;
import dev.concordat.coordinator.log.LogObserver;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.LogRefusedException.Reason;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.Replica;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link ReplicatedLog} implementation on Apache Ratis. An instance is one node of one cluster. */
public final class RatisLog implements ReplicatedLog {

    /** Maximum number of this node's appends in flight. Further appends are rejected. */
    static final int MAX_APPENDS_IN_FLIGHT = 1_024;

    private static final Logger LOGGER = LoggerFactory.getLogger(RatisLog.class);

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration BETWEEN_RELIEFS = Duration.ofSeconds(5);

    private final RaftServer server;
    private final CoordinatorStateMachine machine;
    private final Replica replica;
    private final EntrySender sender;
    private final Appending appending;
    private final Reading reading;
    private final RatisRelay relay;
    private final StatusView status;
    private final NodeVitals vitals;
    private final Watchdog watchdog;
    private final Membership membership;
    private final ExecutorService threads;
    private final Semaphore inFlight = new Semaphore(MAX_APPENDS_IN_FLIGHT);
    private final Forwarders forwarders;
    private volatile boolean closed;
    /** The earliest time of the next search for a node with free disk space. */
    private volatile Deadline relief = Deadline.in(Duration.ZERO);

    /** The watchdog's disk probe, and the targets of its findings. */
    private record Watching(DiskMonitor.Probe probe, NodeVitals vitals, Halt halt) {}

    private RatisLog(
            RaftOptions options,
            Wire wire,
            RaftServer server,
            RaftServer.Division division,
            CoordinatorStateMachine machine,
            Replica replica,
            Passage passage,
            MembershipCheck membershipCheck,
            Watching watching) {
        this.forwarders = passage.forwarders();
        this.threads = passage.threads();
        this.server = server;
        this.vitals = watching.vitals();
        this.machine = machine;
        this.replica = replica;
        this.sender = new EntrySender(server, division, passage.local(), passage.joint(), wire);
        this.appending = new Appending(replica, passage.local(), sender, options.timing());
        this.reading = new Reading(server, sender, replica, options.timing().patience(), threads);
        this.relay = new RatisRelay(division, machine, wire, threads);
        this.status = new StatusView(division, options.clock(), membershipCheck);
        this.membership = new Membership(division, wire, options.self());
        DiskMonitor floor = new DiskMonitor(options.dataDir(), options.minFreeBytes(), watching.probe(), vitals);
        HeapMonitor heap = new HeapMonitor(new OldGeneration(), vitals);
        this.watchdog = new Watchdog(
                division,
                replica::appliedCommands,
                floor,
                heap,
                this::snapshotSoon,
                this::seekRoom,
                vitals,
                membershipCheck,
                watching.halt());
    }

    /**
     * Opens this node's log and joins the cluster, without waiting for a leader. The observers start to receive the
     * snapshot and entries before this method returns.
     *
     * @throws LogStartException if the directory belongs to another node, has lost its log or is damaged, or the port
     *     is in use
     */
    public static RatisLog open(RaftOptions options, List<LogObserver> observers, Halt halt) {
        return open(options, observers, new NodeVitals(), halt);
    }

    /** Opens the log as above, and reports this node's health to {@code vitals}. */
    public static RatisLog open(RaftOptions options, List<LogObserver> observers, NodeVitals vitals, Halt halt) {
        return open(options, observers, vitals, halt, () -> Files.getFileStore(options.dataDir())
                .getUsableSpace());
    }

    static RatisLog open(
            RaftOptions options, List<LogObserver> observers, NodeVitals vitals, Halt halt, DiskMonitor.Probe probe) {
        // Ratis exits the process if its port is in use. Here that is a startup failure like any other.
        ExitUtils.disableSystemExit();
        AtomicFileOutputStream.requireForcedDirectory();
        ReadIndexHeartbeats.requireEachReadConfirmed();
        long incarnation = new SecureRandom().nextLong();
        Replica replica = new Replica(options.node(), incarnation, observers);
        Passage passage = Passage.of(options, incarnation, replica);
        Intake intake = new Intake(options.clock(), vitals, passage.local(), replica, passage.forwarders());
        CoordinatorStateMachine machine = new CoordinatorStateMachine(replica, intake, halt);
        try {
            NodeIdentity identity = new NodeIdentity(options);
            Wire wire = Wire.of(options);
            if (!options.joins() && !identity.hasTakenPart()) {
                FirstStart.refuseIfKnown(options, wire);
            }
            identity.check();
            MembershipCheck membershipCheck = new MembershipCheck(identity, wire, halt);
            machine.tell(membershipCheck);
            RaftServer server = ServerStart.of(options, wire, passage, machine);
            identity.joined();
            RaftServer.Division division =
                    server.getDivision(RaftSettings.group(options).getGroupId());
            membershipCheck.started(division);
            Watching watching = new Watching(probe, vitals, halt);
            RatisLog log =
                    new RatisLog(options, wire, server, division, machine, replica, passage, membershipCheck, watching);
            log.watchdog.start();
            return log;
        } catch (LogStartException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new LogStartException(
                    "the log of node " + options.node() + " in " + options.raftDir() + " cannot be opened: " + root(e)
                            + ". If the disk is faulty, fix it and start again: the log may be intact. A damaged log is"
                            + " never repaired in place: while a majority of the other nodes is running, remove this"
                            + " node and add it under a new concordat.node-id with an empty concordat.data-dir.",
                    e);
        }
    }

    private static Throwable root(Throwable e) {
        return e.getCause() == null ? e : root(e.getCause());
    }

    @Override
    public CompletableFuture<List<Reply>> append(List<Command> commands) {
        if (commands.isEmpty()) {
            throw new IllegalArgumentException("an entry has at least one command");
        }
        if (closed) {
            return CompletableFuture.failedFuture(stopping());
        }
        if (!inFlight.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    new LogRefusedException(Reason.OVERLOADED, "too many appends are in flight"));
        }
        List<Command> copy = List.copyOf(commands);
        try {
            return CompletableFuture.supplyAsync(() -> appending.append(copy), threads)
                    .whenComplete((replies, failure) -> inFlight.release());
        } catch (RejectedExecutionException closedMeanwhile) {
            inFlight.release();
            return CompletableFuture.failedFuture(stopping());
        }
    }

    @Override
    public CompletableFuture<CoordinatorState> read() {
        if (closed) {
            return CompletableFuture.failedFuture(stopping());
        }
        try {
            return reading.read();
        } catch (RejectedExecutionException closedMeanwhile) {
            return CompletableFuture.failedFuture(stopping());
        }
    }

    @Override
    public CoordinatorState applied() {
        return replica.applied().state();
    }

    @Override
    public boolean isAskedByOthers() {
        return forwarders.hasWork();
    }

    /** Returns the relay to the leader, which is closed with this log. */
    public LeaderRelay relay() {
        return relay;
    }

    /** Returns the membership operations, which are usable until this log is closed. */
    public ClusterMembership membership() {
        return membership;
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
                    EntrySender.newCall(),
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
    private void snapshotSoon() {
        threads.execute(() -> {
            try {
                takeSnapshot();
            } catch (RuntimeException | Error notNow) {
                LOGGER.atWarn().setCause(notNow).log("Could not take a snapshot to free disk space");
            }
        });
    }

    /** Tries to transfer leadership to a node with free disk space. Called every second while disk space is low. */
    private void seekRoom() {
        if (relief.isOver() && status().role() == LogStatus.Role.LEADER) {
            relief = Deadline.in(BETWEEN_RELIEFS);
            threads.execute(() -> membership.leadWhereThereIsRoom(status()));
        }
    }

    @Override
    public void close() {
        if (!closed) {
            handOverBeforeStop();
            end();
        }
    }

    /** Stops without notifying the other nodes. */
    void end() {
        closed = true;
        watchdog.close();
        machine.stopping();
        try (threads;
                sender;
                relay) {
            server.close();
            threads.shutdownNow();
        } catch (IOException e) {
            throw new LogIndeterminateException("The Raft log did not close cleanly", e);
        }
    }

    /** Returns the server that receives the requests of other nodes. */
    RaftServer server() {
        return server;
    }

    /** Transfers leadership, so that the other nodes and their callers need not wait for an election. */
    void handOverBeforeStop() {
        membership.leadElsewhere(status());
    }

    private static LogRefusedException stopping() {
        return new LogRefusedException(Reason.UNAVAILABLE, "this node is stopping");
    }
}
