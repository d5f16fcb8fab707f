package dev.concordat.verification.probe;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Watches a run for the moment of its planned kill. Thread-safe. */
final class Doom {

    /** The victim name that stands for the current coordinator leader. */
    static final String LEADER = "leader";
    /** The victim name that stands for the MariaDB server. */
    static final String DATABASE = "database";

    private final Kill kill;
    private final Death death;
    private final String initiator;
    private int steps;
    private @Nullable String helper;
    private boolean done;

    /**
     * Creates the trigger for one run.
     *
     * @param initiator the process that begins the run
     */
    Doom(Kill kill, String initiator) {
        this.kill = kill;
        this.death = kill.death();
        this.initiator = initiator;
    }

    Kill kill() {
        return kill;
    }

    /** Reports that a process has reached a moment. Returns the process to kill, at most once. */
    synchronized Optional<String> reached(Moment moment, String process) {
        boolean ours = process.equals(initiator);
        if (moment == Moment.STEP && !ours) {
            helper = process;
        }
        if (done || !isDue(moment, ours)) {
            return Optional.empty();
        }
        done = true;
        return Optional.ofNullable(
                switch (death.victim()) {
                    case INITIATOR -> initiator;
                    case PARTICIPANT -> moment.isOfBranch() ? process : helper;
                    case LEADER -> LEADER;
                    case DATABASE -> DATABASE;
                });
    }

    private boolean isDue(Moment moment, boolean ours) {
        boolean there =
                switch (death.victim()) {
                    case INITIATOR -> ours;
                    case PARTICIPANT -> moment.isOfBranch() ? !ours : helper != null;
                    case LEADER, DATABASE -> true;
                };
        if (death.moment() != Moment.STEP) {
            return there && moment == death.moment();
        }
        return there && moment == Moment.STEP && ++steps >= death.step();
    }
}
