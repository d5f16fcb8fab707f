package dev.concordat.verification.chaos.crash;

import dev.concordat.verification.chaos.crash.agent.CrashPointHelper.Action;
import java.util.Locale;

/** The way in which a process fails at a crash point. */
enum FailureMode {
    /** The process exits as if killed with SIGKILL. */
    KILL(Action.HALT),
    /** The code throws an exception. */
    THROW(Action.THROW),
    /** The process pauses for longer than a leader election takes, and then resumes. */
    PAUSE(Action.HOLD),
    /** The process is killed, and its disk loses all unflushed data. */
    POWER_CUT(Action.HOLD);

    private final Action action;

    FailureMode(Action action) {
        this.action = action;
    }

    /** Parses a command-line name such as {@code power-cut}. */
    static FailureMode named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    Action action() {
        return action;
    }

    /**
     * Whether this failure applies to the point. A power cut needs a separate disk, and an exception needs a state that
     * a real exception could leave behind.
     */
    boolean appliesTo(CrashPoint point) {
        return switch (this) {
            case KILL, PAUSE -> true;
            case THROW -> !point.isAlone();
            case POWER_CUT ->
                point.victim() == CrashPoint.Victim.LEADER || point.victim() == CrashPoint.Victim.FOLLOWER;
        };
    }
}
