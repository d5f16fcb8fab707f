package dev.concordat.verification.probe;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A planned kill that several runs share. The first run that reaches its moment triggers it. Thread-safe. */
final class Kill {

    private final KillPlan plan;
    private boolean withdrawn;
    private volatile @Nullable String run;

    Kill(KillPlan plan) {
        this.plan = plan;
    }

    KillPlan plan() {
        return plan;
    }

    /**
     * Kills, unless that has happened already.
     *
     * @param kill returns whether there was a process to kill; if not, a later run tries again
     */
    synchronized void trigger(String by, BooleanSupplier kill) {
        if (run == null && !withdrawn && kill.getAsBoolean()) {
            run = by;
        }
    }

    /** Returns the run that triggered the kill, if it has happened. */
    Optional<String> run() {
        return Optional.ofNullable(run);
    }

    /** Prevents the kill if it has not happened yet. */
    synchronized void withdraw() {
        withdrawn = true;
    }
}
