package dev.concordat.coordinator.history;

import dev.concordat.coordinator.history.HistoryQueue.WriteTask;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.LogTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Writes completed transactions to the history in steps, on one thread. A failed step is retried. Writes are
 * idempotent, even across nodes, so no step needs to know the outcome of the previous one.
 */
final class HistoryWriter {

    /** Transactions per statement. */
    static final int BATCH_SIZE = 500;

    /**
     * How long an abort may await its acknowledgements before it is written, and how long the position may await a new
     * row.
     */
    private static final Duration MAX_WRITE_DELAY = Duration.ofMinutes(1);

    private final HistoryQueue historyQueue;
    private final HistoryStore store;
    private volatile @Nullable WriteTask inFlight;
    private volatile boolean migrated;
    private LogTime writtenUntil = LogTime.ZERO;
    private LogTime abortsUntil = LogTime.ZERO;

    HistoryWriter(HistoryQueue historyQueue, HistoryStore store) {
        this.historyQueue = historyQueue;
        this.store = store;
    }

    /**
     * Runs one step. If it throws, the next step retries the same part.
     *
     * @return whether the next step should follow immediately
     */
    boolean step() {
        WriteTask writeTask = inFlight == null ? historyQueue.take(BATCH_SIZE) : historyQueue.forRetry(inFlight);
        if (writeTask == null) {
            return false;
        }
        inFlight = writeTask;
        if (!migrated) {
            store.migrate();
            migrated = true;
        }
        switch (writeTask) {
            case WriteTask.CatchUp catchUp -> catchUp(catchUp.state());
            case WriteTask.Batch batch -> write(batch);
        }
        inFlight = null;
        recordActions();
        writeUnacknowledged(historyQueue.latest());
        return historyQueue.hasBacklog(BATCH_SIZE);
    }

    private void recordActions() {
        List<OperatorAction> actions = historyQueue.actions();
        if (!actions.isEmpty()) {
            store.record(actions);
            historyQueue.markRecorded(actions);
        }
    }

    private void write(WriteTask.Batch batch) {
        boolean recentlyWritten = batch.until().isBefore(writtenUntil.plus(writeDelay(historyQueue.latest())));
        if (!batch.transactions().isEmpty() || !recentlyWritten) {
            store.write(batch.transactions(), batch.until());
            writtenUntil = batch.until();
        }
    }

    /**
     * Writes the missing transactions from the state, starting at the stored position, which is valid whichever node
     * wrote it.
     */
    private void catchUp(CoordinatorState state) {
        if (state.now().equals(LogTime.ZERO)) {
            return; // A new cluster: nothing has completed or is missing.
        }
        LogTime written = store.writtenUntil();
        LogTime retainedSince = RetainedTransactions.since(state);
        if (written == null || written.isBefore(retainedSince)) {
            Instant lostFrom = written == null
                    ? Instant.EPOCH
                    : written.minus(state.policy().maxLifetime()).instant();
            store.recordGap(written, new GapView(lostFrom, retainedSince.instant()), retainedSince);
            written = retainedSince;
        }
        // A position in the future is from before a restore or a rewind of log time, so it proves nothing.
        boolean isInFuture = state.now().isBefore(written);
        LogTime since = isInFuture ? retainedSince : written;
        writeInBatches(state.table().finishedSince(since), since);
        if (isInFuture) {
            store.resetPosition(written, state.now());
        }
        store.write(List.of(), state.now());
        writtenUntil = state.now();
        abortsUntil = LogTime.ZERO;
    }

    /**
     * Writes unacknowledged aborts, which the coordinators may forget without any effect reporting their completion.
     */
    private void writeUnacknowledged(CoordinatorState state) {
        LogTime until = state.now().minus(writeDelay(state));
        if (until.isBefore(abortsUntil.plus(writeDelay(state)))) {
            return;
        }
        writeInBatches(RetainedTransactions.abortingSince(state, abortsUntil, until), LogTime.ZERO);
        abortsUntil = until;
    }

    private void writeInBatches(Iterable<? extends Decided> transactions, LogTime until) {
        StreamSupport.stream(transactions.spliterator(), false)
                .gather(Gatherers.windowFixed(BATCH_SIZE))
                .forEach(batch -> store.write(batch, until));
    }

    private static Duration writeDelay(CoordinatorState state) {
        Duration fraction = state.policy().outcomeRetention().dividedBy(8);
        return fraction.compareTo(MAX_WRITE_DELAY) < 0 ? fraction : MAX_WRITE_DELAY;
    }

    /** Whether this node is the leader and has migrated the tables. Thread-safe. */
    boolean isActive() {
        return migrated && historyQueue.isLeader();
    }

    /**
     * Returns how long the oldest unwritten transaction has waited, in log time; zero unless this node is the leader.
     */
    Duration lag() {
        WriteTask writeTask = inFlight;
        LogTime since = writeTask == null ? historyQueue.waitingSince() : writeTask.since();
        return since == null
                ? Duration.ZERO
                : Duration.between(since.instant(), historyQueue.latest().now().instant());
    }
}
