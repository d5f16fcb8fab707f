package dev.concordat.verification.chaos.crash;

import dev.concordat.verification.chaos.crash.agent.Trapdoor.Deed;
import java.util.Locale;

/** The way in which a process fails at a crash point. */
enum Way {
    /** The process exits as if killed with SIGKILL. */
    KILL(Deed.HALT),
    /** The code throws an exception. */
    THROW(Deed.THROW),
    /** The process pauses for longer than a leader election takes, and then resumes. */
    PAUSE(Deed.HOLD),
    /** The process is killed, and its disk loses all unflushed data. */
    POWER_CUT(Deed.HOLD);

    private final Deed deed;

    Way(Deed deed) {
        this.deed = deed;
    }

    /** Parses a command-line name such as {@code power-cut}. */
    static Way named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    Deed deed() {
        return deed;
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
