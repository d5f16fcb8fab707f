package dev.concordat.verification.probe;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Spreads kills over a sequence of plans. Most plans never reach a given moment, so a kill stays pending for the
 * following plans until one does. Not thread-safe.
 */
final class KillSchedule {

    /** The number of plans after which a pending kill is given up. */
    static final int LONGEST_PENDING = 200;
    /** The number of plans that begin after a kill without waiting for the restart. */
    static final int DURING_RESTART = 4;

    private final PlanOptions planOptions;
    private final int interval;
    private final long firstNumber;
    private final Runnable awaitRestart;
    private final List<Kill> kills = new ArrayList<>();
    private @Nullable Kill pending;
    private int plans;
    private int plannedAt;
    private int earliest;

    /**
     * Creates the schedule.
     *
     * @param interval the number of plans per kill
     * @param firstSeed selects the first kill, so that a later range of seeds continues the sequence
     * @param awaitRestart waits until all processes are running
     */
    KillSchedule(PlanOptions planOptions, int interval, long firstSeed, Runnable awaitRestart) {
        this.planOptions = planOptions;
        this.interval = interval;
        this.firstNumber = (firstSeed - 1) / interval;
        this.awaitRestart = awaitRestart;
    }

    /** Returns the kill that the next plan may trigger, if any. */
    @Nullable
    Kill next() {
        Kill last = pending;
        if (last != null && (last.run().isPresent() || plans - plannedAt >= LONGEST_PENDING)) {
            last.withdraw();
            pending = null;
            earliest = plans + DURING_RESTART;
        }
        if (pending == null && plans >= Math.max(earliest, kills.size() * interval)) {
            awaitRestart.run();
            Kill kill = new Kill(KillPlan.numbered(firstNumber + kills.size(), planOptions));
            kills.add(kill);
            pending = kill;
            plannedAt = plans;
        }
        plans++;
        return pending;
    }

    /** Returns the kills that have been planned, in order. */
    List<Kill> kills() {
        return List.copyOf(kills);
    }
}
