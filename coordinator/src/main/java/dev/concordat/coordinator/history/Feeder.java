package dev.concordat.coordinator.history;

import dev.concordat.coordinator.history.Backlog.Part;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Finished;
import dev.concordat.coordinator.transaction.LogTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes completed transactions to the history in steps, on one thread. A failed step is retried. Writes are
 * idempotent, even across nodes, so no step needs to know the outcome of the previous one.
 */
final class Feeder {

    /** Transactions per statement. */
    static final int BATCH = 500;

    /**
     * How long an abort may await its acknowledgements before it is written, and how long the position may await a new
     * row.
     */
    private static final Duration QUIET = Duration.ofMinutes(1);

    private static final Duration RETRY_OF_PURGE = Duration.ofMinutes(1);

    private final Backlog backlog;
    private final HistoryStore store;
    private final Duration keep;
    private final InstantSource clock;
    private volatile @Nullable Part underWay;
    private boolean isPrepared;
    private Instant nextPurge = Instant.MIN;
    private LogTime writtenUntil = LogTime.ZERO;
    private LogTime abortsUntil = LogTime.ZERO;

    Feeder(Backlog backlog, HistoryStore store, Duration keep, InstantSource clock) {
        this.backlog = backlog;
        this.store = store;
        this.keep = keep;
        this.clock = clock;
    }

    /**
     * Runs one step. If it throws, the next step retries the same part.
     *
     * @return whether the next step should follow immediately
     */
    boolean step() {
        Part part = underWay == null ? backlog.take(BATCH) : backlog.again(underWay);
        if (part == null) {
            return false;
        }
        underWay = part;
        if (!isPrepared) {
            store.prepare();
            isPrepared = true;
        }
        switch (part) {
            case Part.All all -> catchUp(all.state());
            case Part.Ended ended -> write(ended);
        }
        underWay = null;
        recordActions();
        writeUnacknowledged(backlog.latest());
        purge();
        return backlog.isPressing(BATCH);
    }

    private void recordActions() {
        List<Action> actions = backlog.actions();
        if (!actions.isEmpty()) {
            store.record(actions);
            backlog.recorded(actions);
        }
    }

    private void write(Part.Ended ended) {
        boolean isQuiet = ended.until().isBefore(writtenUntil.plus(quiet(backlog.latest())));
        if (!ended.transactions().isEmpty() || !isQuiet) {
            store.write(ended.transactions(), ended.until());
            writtenUntil = ended.until();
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
        LogTime remembered = Remembered.since(state);
        if (written == null || written.isBefore(remembered)) {
            Instant lostFrom = written == null
                    ? Instant.EPOCH
                    : written.minus(state.policy().maxLifetime()).instant();
            store.skip(written, new GapView(lostFrom, remembered.instant()), remembered);
            written = remembered;
        }
        // A restored cluster may be behind the position that the lost cluster wrote.
        LogTime since = LogTime.min(written, state.now());
        Iterator<Finished> ended = state.table().finishedSince(since).iterator();
        while (ended.hasNext()) {
            List<Finished> batch = new ArrayList<>();
            while (batch.size() < BATCH && ended.hasNext()) {
                batch.add(ended.next());
            }
            store.write(batch, since);
        }
        store.write(List.of(), state.now());
        writtenUntil = state.now();
        abortsUntil = LogTime.ZERO;
    }

    /**
     * Writes unacknowledged aborts, which the coordinators may forget without any effect reporting their completion.
     */
    private void writeUnacknowledged(CoordinatorState state) {
        LogTime until = state.now().minus(quiet(state));
        if (until.isBefore(abortsUntil.plus(quiet(state)))) {
            return;
        }
        var aborting = Remembered.abortingSince(state, abortsUntil, until);
        for (int i = 0; i < aborting.size(); i += BATCH) {
            store.write(aborting.subList(i, Math.min(i + BATCH, aborting.size())), LogTime.ZERO);
        }
        abortsUntil = until;
    }

    private static Duration quiet(CoordinatorState state) {
        Duration part = state.policy().outcomeRetention().dividedBy(8);
        return part.compareTo(QUIET) < 0 ? part : QUIET;
    }

    private void purge() {
        Instant now = clock.instant();
        if (now.isBefore(nextPurge)) {
            return;
        }
        // If the purge fails, pending writes go first.
        nextPurge = now.plus(RETRY_OF_PURGE);
        store.purge(now.minus(keep));
        nextPurge = now.plus(pauseOfPurge());
    }

    /** Returns the purge interval: an hour, or less if the retention period is under a day. */
    private Duration pauseOfPurge() {
        Duration part = keep.dividedBy(24);
        return part.compareTo(Duration.ofHours(1)) < 0 ? part : Duration.ofHours(1);
    }

    /**
     * Returns how long the oldest unwritten transaction has waited, in log time; zero unless this node is the leader.
     */
    Duration lag() {
        Part part = underWay;
        LogTime since = part == null ? backlog.waitingSince() : part.since();
        return since == null
                ? Duration.ZERO
                : Duration.between(since.instant(), backlog.latest().now().instant());
    }
}
