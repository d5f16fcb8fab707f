package dev.concordat.coordinator.cli;

import java.time.Duration;
import java.time.Instant;

/** Times as people at night want them: how long ago, in one unit. */
final class Ages {

    /** From two of a unit on, the next smaller one says no more. */
    private static final int TWICE = 2;

    private Ages() {}

    static String since(Instant then, Instant now) {
        return text(Duration.between(then, now));
    }

    static String text(Duration duration) {
        Duration age = duration.isNegative() ? Duration.ZERO : duration;
        if (age.toMinutes() < TWICE) {
            return age.toSeconds() + " s";
        }
        if (age.toHours() < TWICE) {
            return age.toMinutes() + " min";
        }
        return age.toDays() < TWICE ? age.toHours() + " h" : age.toDays() + " d";
    }
}
