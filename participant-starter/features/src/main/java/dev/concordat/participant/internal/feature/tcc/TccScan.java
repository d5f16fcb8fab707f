package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.jdbc.dialect.TccStore.State;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the open TCC branches of one database, less often while there are none. It also runs the after-completion callbacks of tries
 * that another instance has finished. Thread-safe.
 */
final class TccScan {

    /** The scan interval of an idle service, and so the delay in finding branches that another instance left. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);

    private final TccDatabase database;
    private final DeferredCallbacks callbacks;
    private final Set<BranchKey> awaited = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean scanRequested = new AtomicBoolean(true);
    private volatile List<TccStore.OpenRecord> lastScan = List.of();
    private volatile List<TccStore.OpenRecord> waitingSteps = List.of();
    private volatile long fullScanAt = System.nanoTime() - IDLE_INTERVAL.toNanos();
    private volatile boolean closed;

    TccScan(TccDatabase database, DeferredCallbacks callbacks) {
        this.database = database;
        this.callbacks = callbacks;
    }

    /** Makes the next listing query the database. */
    void expectOpenBranch() {
        scanRequested.set(true);
    }

    /** Defers the callbacks of the current local transaction until the branch's outcome. */
    void deferCallbacks(BranchKey branch) {
        callbacks.defer(branch);
        if (callbacks.hasPending(branch)) {
            awaited.add(branch);
        }
    }

    void onFinished(BranchKey branch, boolean confirmed) {
        if (awaited.remove(branch)) {
            callbacks.fire(branch, confirmed);
        }
    }

    /** Waiting saga steps may be many, so they are listed only at the idle interval. */
    List<TccStore.OpenRecord> listOpen() {
        boolean full = System.nanoTime() - fullScanAt >= IDLE_INTERVAL.toNanos();
        boolean due = scanRequested.getAndSet(false) || !lastScan.isEmpty() || full;
        if (closed || !due || !database.isSupported()) {
            return List.of();
        }
        List<TccStore.OpenRecord> found = database.inStoreTransaction(
                Wait.MAINTENANCE, status -> database.store().listOpen(full));
        lastScan =
                found.stream().filter(openRecord -> !openRecord.isWaitingStep()).toList();
        if (full) {
            waitingSteps =
                    found.stream().filter(TccStore.OpenRecord::isWaitingStep).toList();
            fullScanAt = System.nanoTime();
        }
        Set<BranchKey> open =
                found.stream().map(openRecord -> openRecord.branch().branch()).collect(Collectors.toSet());
        findFinishedElsewhere(branch -> !open.contains(branch) && (full || !StepIds.isStep(branch.branch())));
        return found;
    }

    private void findFinishedElsewhere(Predicate<BranchKey> mayBeFinished) {
        awaited.removeIf(branch -> !callbacks.hasPending(branch));
        awaited.stream()
                .filter(mayBeFinished)
                .forEach(branch -> database.inStoreTransaction(
                                status -> database.store().state(branch, false))
                        .filter(state -> state == State.CONFIRMED || state == State.CANCELLED)
                        .ifPresent(state -> onFinished(branch, state == State.CONFIRMED)));
    }

    /** Returns the result of the last scan. */
    List<TccStore.OpenRecord> lastScan() {
        return Stream.concat(lastScan.stream(), waitingSteps.stream()).toList();
    }

    /** Stops scanning, because the application's pool is about to close. */
    void close() {
        closed = true;
    }
}
