package dev.concordat.participant.internal.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.context.DeferredCallbacks;
import dev.concordat.participant.internal.tcc.TccStore.State;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Lists the open TCC branches of one database, less often while there are none. It also runs the after-completion callbacks of tries
 * that another instance has finished. Thread-safe.
 */
final class TccScan {

    /** The scan interval of an idle service, and so the delay in finding branches that another instance left. */
    private static final Duration QUIET = Duration.ofSeconds(5);

    private final TccDatabase database;
    private final DeferredCallbacks callbacks;
    private final Set<BranchKey> awaited = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean expected = new AtomicBoolean(true);
    private volatile List<TccStore.Open> last = List.of();
    private volatile long scannedAt;
    private volatile boolean closed;

    TccScan(TccDatabase database, DeferredCallbacks callbacks) {
        this.database = database;
        this.callbacks = callbacks;
    }

    /** Makes the next listing query the database. */
    void expectOpenBranch() {
        expected.set(true);
    }

    /** Defers the callbacks of the current local transaction until the branch's outcome. */
    void deferCallbacks(BranchKey branch) {
        callbacks.defer(branch);
        if (callbacks.waitFor(branch)) {
            awaited.add(branch);
        }
    }

    void finished(BranchKey branch, boolean confirmed) {
        if (awaited.remove(branch)) {
            callbacks.fire(branch, confirmed);
        }
    }

    List<TccStore.Open> open() {
        boolean due = expected.getAndSet(false) || !last.isEmpty() || System.nanoTime() - scannedAt >= QUIET.toNanos();
        if (closed || !due || !database.isSupported()) {
            return List.of();
        }
        List<TccStore.Open> found =
                database.onRecords(status -> database.store().open());
        last = found;
        scannedAt = System.nanoTime();
        findFinishedElsewhere(found.stream().map(open -> open.branch().branch()).collect(Collectors.toSet()));
        return found;
    }

    private void findFinishedElsewhere(Set<BranchKey> open) {
        awaited.removeIf(branch -> !callbacks.waitFor(branch));
        awaited.stream().filter(branch -> !open.contains(branch)).forEach(branch -> database.onRecords(
                        status -> database.store().state(branch, false))
                .filter(state -> state == State.CONFIRMED || state == State.CANCELLED)
                .ifPresent(state -> finished(branch, state == State.CONFIRMED)));
    }

    /** Returns the result of the last scan. */
    List<TccStore.Open> last() {
        return last;
    }

    /** Stops scanning, because the application's pool is about to close. */
    void close() {
        closed = true;
    }
}
