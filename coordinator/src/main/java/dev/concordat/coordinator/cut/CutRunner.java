package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.log.CommitGate;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.Replica;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.runtime.CutOrders;
import dev.concordat.coordinator.runtime.PendingAcknowledgements;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.protocol.CutOrder;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Runs the {@link CutScheduler} on one thread, and does its I/O. Thread-safe. */
final class CutRunner implements AppliedListener, CutEnvironment {

    private final String cluster;
    private final ReplicatedLog log;
    private final AppliedFeed feed;
    private final CommitGate gate;
    private final Deliveries deliveries;
    private final Timer pauses;
    private final CutScheduler scheduler;

    /** Limited by the requests in progress, each of which waits for its task. */
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    private final Queue<Runnable> appliedEntries = new ConcurrentLinkedQueue<>();
    private volatile boolean watching;
    private volatile int openCount;
    private long waitMillis = Long.MAX_VALUE;

    /** The parts of the dispatcher that a cut uses. */
    record Deliveries(CutOrders orders, PendingAcknowledgements acknowledgements, Runnable releaseDelayed) {}

    CutRunner(
            String cluster, ReplicatedLog log, AppliedFeed feed, CommitGate gate, Deliveries deliveries, Timer pauses) {
        this.cluster = cluster;
        this.log = log;
        this.feed = feed;
        this.gate = gate;
        this.deliveries = deliveries;
        this.pauses = pauses;
        this.scheduler = new CutScheduler(gate, this);
    }

    CompletableFuture<CutCall.Response> submit(CutCall call) {
        CompletableFuture<CutCall.Response> response = new CompletableFuture<>();
        tasks.add(() -> scheduler.submit(call, response::complete, now()));
        return response;
    }

    /** Runs one step, in the order that {@link Observation} requires. */
    void step() throws InterruptedException {
        Runnable first = tasks.poll(waitMillis, TimeUnit.MILLISECONDS);
        if (first != null) {
            first.run();
            runQueued(tasks);
        }
        boolean quiet = gate.isQuiet();
        LogStatus status = log.status();
        runQueued(appliedEntries);
        // A closed log reports no last index.
        boolean leading = status.ready() && status.indices().last() != Replica.NO_INDEX;
        waitMillis = scheduler.step(new Observation(
                now(),
                quiet,
                leading ? status.term() : Observation.NOT_LEADING,
                status.indices().last(),
                status.indices().applied(),
                log.applied(),
                deliveries.acknowledgements()::contains));
        // A new plan reads its first index in the next step, so it receives every later entry.
        watching = scheduler.isRunning();
        openCount = scheduler.openCount();
    }

    private static void runQueued(Queue<Runnable> queue) {
        for (int left = queue.size(); left > 0; left--) {
            queue.remove().run();
        }
    }

    /** Opens the gate after a step has failed. */
    void recover() {
        waitMillis = 0;
        scheduler.abandon(CutFailure.permanent("The leader failed unexpectedly: see its log, and try again."), now());
    }

    int openCount() {
        return openCount;
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void onApplied(List<Effect> effects, CoordinatorState after) {
        if (watching) {
            long index = feed.latestIndex();
            appliedEntries.add(() -> scheduler.onApplied(index, effects));
        }
    }

    @Override
    public String cluster() {
        return cluster;
    }

    @Override
    public String newId() {
        return UUID.randomUUID().toString();
    }

    @Override
    public CoordinatorState applied() {
        return log.applied();
    }

    @Override
    public CutOrders.Consent consentOf(String address) {
        return deliveries.orders().consentOf(address);
    }

    @Override
    public void send(String address, String action, CutOrder order) {
        Thread.ofVirtual().name("cut-order").start(() -> {
            try {
                deliveries.orders().send(address, action, order);
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
        });
    }

    @Override
    public void releaseDelayedDeliveries() {
        deliveries.releaseDelayed().run();
    }

    @Override
    public void read(Runnable onSuccess) {
        var unused = log.read().thenRun(() -> tasks.add(onSuccess));
    }

    @Override
    public void recordPause(long millis) {
        pauses.record(Duration.ofMillis(millis));
    }
}
