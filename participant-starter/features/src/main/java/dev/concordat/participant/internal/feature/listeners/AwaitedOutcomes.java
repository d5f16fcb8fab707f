package dev.concordat.participant.internal.feature.listeners;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CallbackThreads;
import dev.concordat.participant.internal.transaction.context.PendingCallbacks;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import dev.concordat.participant.spi.OutcomeListener;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.ListenerReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Keeps the callbacks of ended scopes until their outcome is known and this service's databases show it. All scopes of one
 * transaction then run together, which keeps the order of their events. Callbacks run at most once. Thread-safe.
 */
public final class AwaitedOutcomes implements SmartLifecycle, OutcomeListener {

    private static final Logger LOG = LoggerFactory.getLogger(AwaitedOutcomes.class);
    private static final Duration ROUND = Duration.ofMillis(20);

    /** How long the services that a callee has called may need to commit. Only the initiator can wait for that. */
    private static final Duration COMMIT_LAG = Duration.ofSeconds(1);

    /** Stops after the participant has drained its branches. */
    private static final int PHASE = Integer.MIN_VALUE + 500;

    private final Consumer<List<AwaitedScope>> inquiries;
    private final Predicate<TransactionId> isPreparedLocally;
    private final CallbackThreads threads;
    private final Consumer<List<AwaitedScope>> reports;
    private final Duration retention;
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("concordat-outcomes"));
    private final Map<TransactionId, List<AwaitedScope>> waiting = new LinkedHashMap<>();
    private boolean scheduled;
    private boolean checkRequested;
    private volatile boolean running;

    /**
     * Creates an instance whose thread exists only while scopes wait.
     *
     * @param inquiries records the decisions of the scopes that the coordinators can resolve
     * @param isPreparedLocally whether a branch that this instance has prepared is still unfinished
     * @param reports receives the scopes whose initiators need not wait any longer
     * @param retention how long after their deadline callbacks wait for an outcome that the coordinators do not have
     */
    public AwaitedOutcomes(
            Consumer<List<AwaitedScope>> inquiries,
            Predicate<TransactionId> isPreparedLocally,
            CallbackThreads threads,
            Consumer<List<AwaitedScope>> reports,
            Duration retention) {
        this.inquiries = inquiries;
        this.isPreparedLocally = isPreparedLocally;
        this.threads = threads;
        this.reports = reports;
        this.retention = retention;
        timer.setKeepAliveTime(1, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    /** Runs an initiator's callbacks on its own thread, as Spring would, unless they still have to wait. */
    void runOrAwait(BranchScope scope, ScopeCallbacks callbacks) {
        List<AwaitedScope> own = List.of(new AwaitedScope(scope, callbacks, null));
        if (isFinished(own)) {
            run(own);
        } else {
            callbacks.runOnThread();
            await(scope, callbacks, null);
        }
    }

    /** Waits for the outcome of {@code branch}; without one, for the decision that the scope records itself. */
    synchronized void await(BranchScope scope, ScopeCallbacks callbacks, AwaitedScope.@Nullable Branch branch) {
        waiting.computeIfAbsent(scope.transaction(), id -> new ArrayList<>())
                .add(new AwaitedScope(scope, callbacks, branch));
        scheduleRound();
    }

    /** Returns the number of transactions whose callbacks wait for their outcome. */
    public synchronized int size() {
        return waiting.size();
    }

    /** Whether an earlier call that may still commit has a marker, through which the initiator waits for this instance. */
    synchronized boolean hasMarker(TransactionId transaction) {
        return waiting.getOrDefault(transaction, List.of()).stream()
                .anyMatch(awaited -> awaited.needsInquiry() && awaited.marker().isPresent());
    }

    /** Returns the marker of an earlier call in this held branch. Receipts let its calls commit only together. */
    synchronized Optional<BranchId> findMarker(TransactionId transaction, BranchId held) {
        return waiting.getOrDefault(transaction, List.of()).stream()
                .filter(awaited -> awaited.needsInquiry() && awaited.mayHaveWrittenIn(held))
                .map(AwaitedScope::branch)
                .findFirst();
    }

    /** Records that a call has failed. That also undoes the calls inside it, although their held branch may commit. */
    synchronized void rollBackNestedCalls(BranchScope failed) {
        String prefix = failed.branches().ownBranch().orElseThrow().value() + ".";
        for (AwaitedScope awaited : waiting.getOrDefault(failed.transaction(), List.of())) {
            Optional<BranchId> call = awaited.scope().branches().ownBranch();
            if (call.isPresent() && call.get().value().startsWith(prefix)) {
                awaited.scope().completion().recordDecision(false);
            }
        }
    }

    private synchronized void scheduleRound() {
        if (!scheduled && !waiting.isEmpty()) {
            scheduled = true;
            var unused = timer.schedule(this::runRound, ROUND.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Checks the transaction's scopes immediately, because their initiator waits for them. */
    @Override
    public synchronized void onOutcome(BranchKey branch, boolean committed) {
        List<AwaitedScope> scopes = waiting.get(branch.transaction());
        if (scopes == null) {
            return;
        }
        scopes.forEach(AwaitedScope::requestCheck);
        if (!checkRequested) {
            checkRequested = true;
            timer.execute(this::check);
        }
    }

    private void runRound() {
        try {
            check();
        } finally {
            endRound();
        }
    }

    private void check() {
        try {
            List<List<AwaitedScope>> due = due();
            inquiries.accept(due.stream().flatMap(List::stream).toList());
            due.forEach(this::advance);
        } catch (RuntimeException e) {
            LOG.warn("Could not determine the outcomes that listeners wait for, retrying", e);
        }
    }

    private synchronized List<List<AwaitedScope>> due() {
        checkRequested = false;
        return waiting.values().stream()
                .filter(scopes -> scopes.get(scopes.size() - 1).tryCheck())
                .map(List::copyOf)
                .toList();
    }

    private synchronized void endRound() {
        scheduled = false;
        scheduleRound();
        notifyAll();
    }

    private void advance(List<AwaitedScope> scopes) {
        if (isFinished(scopes)) {
            submit(scopes);
        } else if (scopes.stream().anyMatch(awaited -> awaited.isLost(retention)) && remove(scopes)) {
            drop(scopes, "their outcome did not arrive within concordat.callbacks.kept after the deadline");
        }
    }

    /** Holds the lock, so that a shutdown finds the scopes either here or in the pool. */
    private synchronized void submit(List<AwaitedScope> scopes) {
        if (!remove(scopes)) {
            return;
        }
        // Behind hanging listeners, every initiator would wait in vain.
        if (threads.isBlockedFor(ListenerReport.LONGEST_WAIT)) {
            reports.accept(scopes);
        }
        boolean submitted = threads.trySubmit(() -> {
            run(scopes);
            reports.accept(scopes);
        });
        if (!submitted) {
            drop(scopes, "this instance has stopped");
        }
    }

    /** Returns false if another call of the transaction has ended meanwhile. */
    private synchronized boolean remove(List<AwaitedScope> scopes) {
        return waiting.remove(scopes.get(0).scope().transaction(), scopes);
    }

    private boolean isFinished(List<AwaitedScope> scopes) {
        // An abort is known before its rollback has ended, and a failed call before its held branch has.
        if (!scopes.stream().allMatch(awaited -> awaited.isDecided() && !PendingCallbacks.mustWait(awaited.scope()))) {
            return false;
        }
        TransactionId transaction = scopes.get(0).scope().transaction();
        try {
            return scopes.stream().noneMatch(AwaitedScope::isCommitted) || !isPreparedLocally.test(transaction);
        } catch (RuntimeException e) {
            LOG.debug("Could not check whether a transaction is still prepared, transaction={}", transaction, e);
            return false;
        }
    }

    private void run(List<AwaitedScope> scopes) {
        List<ScopeCallbacks> committed = new ArrayList<>();
        List<ScopeCallbacks> rolledBack = new ArrayList<>();
        for (AwaitedScope awaited : scopes) {
            (awaited.isCommitted() ? committed : rolledBack).add(awaited.callbacks());
            if (awaited.isCommitted() && awaited.mayCacheRemoteRows()) {
                var unused = timer.schedule(
                        () -> threads.trySubmit(awaited.callbacks()::evict),
                        COMMIT_LAG.toMillis(),
                        TimeUnit.MILLISECONDS);
            }
        }
        ScopeCallbacks.run(committed, rolledBack);
    }

    private static void drop(List<AwaitedScope> scopes, String reason) {
        LOG.warn(
                "Dropped after-completion callbacks, transaction={}, reason={}",
                scopes.get(0).scope().transaction(),
                reason);
        scopes.forEach(awaited -> awaited.callbacks().evict());
    }

    @Override
    public void start() {
        threads.cancelShutdown();
        running = true;
    }

    /** Waits until the outcomes have arrived and their callbacks have run, within the time of the shutdown. */
    void drain() {
        try {
            awaitOutcomes(threads.beginShutdown());
            threads.drain();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void awaitOutcomes(long deadline) throws InterruptedException {
        while (!waiting.isEmpty() && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
    }

    @Override
    public void stop() {
        running = false;
        drain();
        dropAll();
    }

    private synchronized void dropAll() {
        waiting.values().forEach(scopes -> drop(scopes, "this instance is stopping"));
        waiting.clear();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
