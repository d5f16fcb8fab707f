package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.health.DiskMonitor;
import dev.concordat.coordinator.health.HeapMonitor;
import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.Halt;
import dev.concordat.coordinator.loop.Loop;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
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
 * get stuck too. The last checks before a halt are further apart on a starved machine.
 */
final class Watchdog implements AutoCloseable {

    private static final Logger LOGGER = LoggerFactory.getLogger(Watchdog.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final RaftServer.Division division;
    private final LongSupplier appliedCommands;
    private final LongSupplier failures;
    private final DiskMonitor disk;
    private final HeapMonitor heap;
    private final Runnable requestSnapshot;
    private final Runnable onLowDisk;
    private final NodeVitals vitals;
    private final MembershipCheck membershipCheck;
    private final Halt halt;
    private final StallDetector detector = new StallDetector();
    private final AtomicReference<StallDetector.@Nullable Sample> latestSample = new AtomicReference<>();
    private final StarvationWait starvationWait = new StarvationWait();
    private boolean nearingHalt;
    private volatile boolean closed;
    private List<Loop> loops = List.of();

    /**
     * Creates a watchdog that is not started yet.
     *
     * @param failures the number of appends and snapshots from a leader that have failed
     * @param requestSnapshot requests a snapshot and returns immediately
     * @param onLowDisk transfers leadership to a node with free disk space if this node is the leader, and returns
     *     immediately
     */
    Watchdog(
            RaftServer.Division division,
            LongSupplier appliedCommands,
            LongSupplier failures,
            DiskMonitor disk,
            HeapMonitor heap,
            Runnable requestSnapshot,
            Runnable onLowDisk,
            NodeVitals vitals,
            MembershipCheck membershipCheck,
            Halt halt) {
        this.division = division;
        this.appliedCommands = appliedCommands;
        this.failures = failures;
        this.membershipCheck = membershipCheck;
        this.disk = disk;
        this.heap = heap;
        this.requestSnapshot = requestSnapshot;
        this.onLowDisk = onLowDisk;
        this.vitals = vitals;
        this.halt = halt;
    }

    void start() {
        loops = List.of(
                Loop.start(Thread.ofPlatform().daemon().name("watchdog-looks"), this::takeSample),
                Loop.start(Thread.ofPlatform().daemon().name("watchdog"), this::evaluate),
                Loop.start(Thread.ofPlatform().daemon().name("watchdog-heap"), this::checkHeap));
    }

    private void takeSample() throws InterruptedException {
        try {
            checkDisk();
            latestSample.set(sample());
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
    private void checkHeap() throws InterruptedException {
        heap.check();
        NodeVitals.Heap measured = vitals.heap();
        // Requests that finish work could use up a small heap's reserve within a second.
        Thread.sleep(measured != null && measured.low() ? INTERVAL.dividedBy(20) : INTERVAL);
    }

    private void checkDisk() {
        try {
            if (disk.check()) {
                requestSnapshot.run();
            }
            if (vitals.isDiskLow()) {
                onLowDisk.run();
            }
        } catch (IOException e) {
            LOGGER.atDebug().setCause(e).log("Could not read the free disk space");
        }
    }

    private StallDetector.Sample sample() {
        RaftLog log = division.getRaftLog();
        DivisionInfo info = division.getInfo();
        boolean loading = division.getStateMachine().getLifeCycleState() == LifeCycle.State.STARTING;
        // A change of leader holds the lock until a snapshot is loaded, which may take long.
        boolean open = loading ? info.isAlive() : isAliveUnderLock();
        long applied = info.getLastAppliedIndex();
        long highestCommit = division.getCommitInfos().stream()
                .mapToLong(CommitInfoProto::getCommitIndex)
                .max()
                .orElse(applied);
        vitals.setApplyLag(Math.max(0, highestCommit - applied));
        return new StallDetector.Sample(
                open ? log.getNextIndex() - 1 : log.getFlushIndex(),
                log.getFlushIndex(),
                log.getLastCommittedIndex(),
                applied,
                open,
                loading);
    }

    /** Blocks while Ratis writes a term, a vote or a received snapshot, none of which advances an index. */
    private boolean isAliveUnderLock() {
        synchronized (division) {
            return division.getInfo().isAlive();
        }
    }

    private void evaluate() throws InterruptedException {
        if (nearingHalt) {
            starvationWait.awaitCpuAndCarrier(INTERVAL);
        } else {
            Thread.sleep(INTERVAL);
        }
        detector.recordAppliedCommands(appliedCommands.getAsLong());
        detector.recordFailures(failures.getAsLong());
        StallDetector.Progress progress = detector.evaluate(latestSample.getAndSet(null));
        // The log of a removed node has stopped permanently, and the node stays up to report its removal.
        handleProgress(membershipCheck.isHandlingClose() ? new StallDetector.Progress.Moving() : progress);
    }

    private void handleProgress(StallDetector.Progress progress) throws InterruptedException {
        // An unchanged suspicion can last as long as the cluster has no leader, and is not worth the CPU time.
        nearingHalt = progress instanceof StallDetector.Progress.Suspect worse
                && !worse.describe().equals(vitals.stuckReason());
        switch (progress) {
            case StallDetector.Progress.Moving moving -> vitals.setStuckReason(null);
            case StallDetector.Progress.Suspect suspect -> vitals.setStuckReason(suspect.describe());
            case StallDetector.Progress.Stuck stuck -> {
                vitals.setStuckReason(stuck.describe());
                if (!closed) {
                    haltWithThreads("the log is stuck: " + stuck.describe());
                }
            }
        }
    }

    private void haltWithThreads(String reason) throws InterruptedException {
        @Nullable StuckThreads threads = null;
        try {
            threads = StuckThreads.collect();
        } finally {
            halt.halt(reason, threads);
        }
    }

    /** Stops all checks. */
    @Override
    public void close() {
        closed = true;
        loops.forEach(Loop::close);
    }
}
