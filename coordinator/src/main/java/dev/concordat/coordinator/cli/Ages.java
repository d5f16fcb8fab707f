package dev.concordat.coordinator.cli;

import java.time.Duration;
import java.time.Instant;

/** Formats durations in a single unit, so that operators can read them quickly. */
final class Ages {

    /** A unit is used from two of it on, where the next smaller one adds little. */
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
