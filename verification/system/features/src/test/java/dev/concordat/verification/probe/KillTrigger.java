package dev.concordat.verification.probe;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Watches a run for the moment of its planned kill. Thread-safe. */
final class KillTrigger {

    /** The victim name that stands for the current coordinator leader. */
    static final String LEADER = "leader";
    /** The victim name that stands for the MariaDB server. */
    static final String DATABASE = "database";

    private final Kill kill;
    private final KillPlan killPlan;
    private final String initiator;
    private int steps;
    private @Nullable String helper;
    private boolean done;

    /**
     * Creates the trigger for one run.
     *
     * @param initiator the process that begins the run
     */
    KillTrigger(Kill kill, String initiator) {
        this.kill = kill;
        this.killPlan = kill.plan();
        this.initiator = initiator;
    }

    Kill kill() {
        return kill;
    }

    /** Reports that a process has reached a moment. Returns the process to kill, at most once. */
    synchronized Optional<String> reached(KillPoint killPoint, String process) {
        boolean ours = process.equals(initiator);
        if (killPoint == KillPoint.STEP && !ours) {
            helper = process;
        }
        if (done || !isDue(killPoint, ours)) {
            return Optional.empty();
        }
        done = true;
        return Optional.ofNullable(
                switch (killPlan.victim()) {
                    case INITIATOR -> initiator;
                    case PARTICIPANT -> killPoint.isOfBranch() ? process : helper;
                    case LEADER -> LEADER;
                    case DATABASE -> DATABASE;
                });
    }

    private boolean isDue(KillPoint killPoint, boolean ours) {
        boolean there = switch (killPlan.victim()) {
            case INITIATOR -> ours;
            case PARTICIPANT -> killPoint.isOfBranch() ? !ours : helper != null;
            case LEADER, DATABASE -> true;
        };
        if (killPlan.moment() != KillPoint.STEP) {
            return there && killPoint == killPlan.moment();
        }
        return there && killPoint == KillPoint.STEP && ++steps >= killPlan.step();
    }
}
