package dev.concordat.participant.internal.feature.listeners;

import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CallbackThreads;
import dev.concordat.participant.internal.transaction.context.PendingCallbacks;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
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
public final class AwaitedOutcomes implements SmartLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(AwaitedOutcomes.class);
    private static final int MAX_TRANSACTIONS = 10_000;
    private static final Duration ROUND = Duration.ofMillis(20);

    /** How long the services that a callee has called may need to commit. Only the initiator can wait for that. */
    private static final Duration COMMIT_LAG = Duration.ofSeconds(1);

    /** Stops after the participant has drained its branches. */
    private static final int PHASE = Integer.MIN_VALUE + 500;

    private final Consumer<List<AwaitedScope>> inquiries;
    private final Predicate<TransactionId> isPreparedLocally;
    private final CallbackThreads threads;
    private final Limits limits;
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("concordat-outcomes"));
    private final Map<TransactionId, List<AwaitedScope>> waiting = new LinkedHashMap<>();
    private boolean scheduled;
    private volatile boolean running;

    /** How long callbacks wait for their outcome, and how long a shutdown waits for it. */
    public record Limits(Duration retention, Duration shutdown) {}

    /**
     * Creates an instance whose thread exists only while scopes wait.
     *
     * @param inquiries records the decisions of the scopes that the coordinators can resolve
     * @param isPreparedLocally whether a branch that this instance has prepared is still unfinished
     */
    public AwaitedOutcomes(
            Consumer<List<AwaitedScope>> inquiries,
            Predicate<TransactionId> isPreparedLocally,
            CallbackThreads threads,
            Limits limits) {
        this.inquiries = inquiries;
        this.isPreparedLocally = isPreparedLocally;
        this.threads = threads;
        this.limits = limits;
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
    void await(BranchScope scope, ScopeCallbacks callbacks, AwaitedScope.@Nullable Branch branch) {
        AwaitedScope awaited = new AwaitedScope(scope, callbacks, branch);
        if (!add(awaited)) {
            drop(List.of(awaited), "too many transactions are waiting");
        }
    }

    private synchronized boolean add(AwaitedScope awaited) {
        if (waiting.size() >= MAX_TRANSACTIONS) {
            return false;
        }
        waiting.computeIfAbsent(awaited.scope().transaction(), id -> new ArrayList<>())
                .add(awaited);
        scheduleRound();
        return true;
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

    private void runRound() {
        try {
            List<List<AwaitedScope>> due = due();
            inquiries.accept(due.stream().flatMap(List::stream).toList());
            due.forEach(this::advance);
        } catch (RuntimeException e) {
            LOG.warn("Could not determine the outcomes that listeners wait for, retrying", e);
        } finally {
            endRound();
        }
    }

    private synchronized List<List<AwaitedScope>> due() {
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
            if (remove(scopes) && !threads.trySubmit(() -> run(scopes))) {
                drop(scopes, "too many are waiting for a thread. Raise concordat.callbacks.threads");
            }
        } else if (scopes.get(0).age().compareTo(limits.retention()) > 0 && remove(scopes)) {
            drop(scopes, "their outcome did not arrive within concordat.callbacks.kept");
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
        running = true;
    }

    /** Waits briefly, because the outcomes of the last calls are about to arrive. */
    @Override
    public synchronized void stop() {
        running = false;
        long deadline = System.nanoTime() + limits.shutdown().toNanos();
        try {
            while (!waiting.isEmpty() && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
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
