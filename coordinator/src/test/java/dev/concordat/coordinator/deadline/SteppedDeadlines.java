package dev.concordat.coordinator.deadline;

import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.runtime.Proposer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/** Runs the production deadline watch one check at a time, driven by a simulation. */
public final class SteppedDeadlines {

    private final DeadlineWatch watch;

    public SteppedDeadlines(Proposer proposer, InstantSource clock, LongSupplier nanos, Duration idle) {
        this.watch = new DeadlineWatch(
                proposer, clock, nanos, new DeadlineSettings(DeadlineSettings.DEFAULT.interval(), idle));
    }

    public AppliedListener listener() {
        return watch;
    }

    /** Returns whether none of its proposals is in flight. */
    public boolean isIdle() {
        return watch.isIdle();
    }

    public void check() {
        watch.check();
    }
}
