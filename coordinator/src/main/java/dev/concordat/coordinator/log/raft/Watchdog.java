package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.health.DiskMonitor;
import dev.concordat.coordinator.health.HeapMonitor;
import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.Halt;
import dev.concordat.coordinator.loop.Loop;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks every second that this node's log makes progress and that disk and heap have free space, and halts a node that
 * is stuck (L8). Sampling and evaluation run on separate threads, because a thread that samples a stuck log or disk may
 * get stuck too.
 */
final class Watchdog implements AutoCloseable {

    private static final Logger LOGGER = LoggerFactory.getLogger(Watchdog.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final RaftServer.Division division;
    private final LongSupplier appliedCommands;
    private final DiskMonitor floor;
    private final HeapMonitor heap;
    private final Runnable snapshot;
    private final Runnable seekRoom;
    private final NodeVitals vitals;
    private final MembershipCheck membershipCheck;
    private final Halt halt;
    private final WatchPolicy policy = new WatchPolicy();
    private final AtomicReference<WatchPolicy.@Nullable Sample> answer = new AtomicReference<>();
    private volatile boolean closed;
    private @Nullable Loop looks;
    private @Nullable Loop judges;
    private @Nullable Loop collects;
    private @Nullable ReplicationMonitor replication;

    /**
     * Creates a watchdog that is not started yet.
     *
     * @param snapshot requests a snapshot and returns immediately
     * @param seekRoom transfers leadership to a node with free disk space if this node is the leader, and returns
     *     immediately
     */
    Watchdog(
            RaftServer.Division division,
            LongSupplier appliedCommands,
            DiskMonitor floor,
            HeapMonitor heap,
            Runnable snapshot,
            Runnable seekRoom,
            NodeVitals vitals,
            MembershipCheck membershipCheck,
            Halt halt) {
        this.division = division;
        this.appliedCommands = appliedCommands;
        this.membershipCheck = membershipCheck;
        this.floor = floor;
        this.heap = heap;
        this.snapshot = snapshot;
        this.seekRoom = seekRoom;
        this.vitals = vitals;
        this.halt = halt;
    }

    Watchdog start() {
        looks = Loop.start(Thread.ofPlatform().daemon().name("watchdog-looks"), this::look);
        judges = Loop.start(Thread.ofPlatform().daemon().name("watchdog"), this::judge);
        collects = Loop.start(Thread.ofPlatform().daemon().name("watchdog-heap"), this::lookAtHeap);
        replication = new ReplicationMonitor(division, vitals, membershipCheck);
        return this;
    }

    private void look() throws InterruptedException {
        try {
            lookAtDisk();
            answer.set(sample());
        } catch (RuntimeException closing) {
            // Ratis throws while the log is being opened, replaced or closed. If that persists, no sample arrives.
            LOGGER.atDebug().setCause(closing).log("Could not check the progress of the Raft log");
        }
        Thread.sleep(INTERVAL);
    }

    /**
     * Runs on its own thread, because it waits for a garbage collection, which with some collectors takes longer than
     * the log may go without a sample.
     */
    private void lookAtHeap() throws InterruptedException {
        heap.check();
        Thread.sleep(INTERVAL);
    }

    private void lookAtDisk() {
        try {
            if (floor.check()) {
                snapshot.run();
            }
            if (vitals.diskIsLow()) {
                seekRoom.run();
            }
        } catch (IOException e) {
            LOGGER.atDebug().setCause(e).log("Could not read the free disk space");
        }
    }

    private WatchPolicy.Sample sample() {
        RaftLog log = division.getRaftLog();
        DivisionInfo info = division.getInfo();
        boolean open = info.isAlive();
        long applied = info.getLastAppliedIndex();
        long known = division.getCommitInfos().stream()
                .mapToLong(CommitInfoProto::getCommitIndex)
                .max()
                .orElse(applied);
        vitals.behind(Math.max(0, known - applied));
        return new WatchPolicy.Sample(
                open ? log.getNextIndex() - 1 : log.getFlushIndex(),
                log.getFlushIndex(),
                log.getLastCommittedIndex(),
                applied,
                open,
                division.getStateMachine().getLifeCycleState() != LifeCycle.State.RUNNING);
    }

    private void judge() throws InterruptedException {
        Thread.sleep(INTERVAL);
        policy.recordAppliedCommands(appliedCommands.getAsLong());
        WatchPolicy.Progress progress = policy.look(answer.getAndSet(null));
        // The log of a removed node has stopped permanently, and the node stays up to report its removal.
        judge(membershipCheck.decides() ? new WatchPolicy.Progress.Moving() : progress);
    }

    private void judge(WatchPolicy.Progress progress) {
        switch (progress) {
            case WatchPolicy.Progress.Moving moving -> vitals.stuck(null);
            case WatchPolicy.Progress.Suspect suspect -> vitals.stuck(suspect.what());
            case WatchPolicy.Progress.Stuck stuck -> {
                vitals.stuck(stuck.what());
                if (!closed) {
                    halt.halt("the log is stuck: " + stuck.what(), null);
                }
            }
        }
    }

    /** Stops all checks. */
    @Override
    public void close() {
        closed = true;
        Stream.of(looks, judges, collects).filter(Objects::nonNull).forEach(Loop::close);
        if (replication != null) {
            replication.close();
        }
    }
}
