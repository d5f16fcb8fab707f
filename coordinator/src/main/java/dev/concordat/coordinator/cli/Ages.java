package dev.concordat.coordinator.cli;

import java.time.Duration;
import java.time.Instant;

/** Formats durations in a single unit, so that operators can read them quickly. */
final class Ages {

    /** A unit is used from two of it on, where the next smaller one adds little. */
    private static final int UNIT_THRESHOLD = 2;

    private Ages() {}

    static String since(Instant start, Instant now) {
        return format(Duration.between(start, now));
    }

    static String format(Duration duration) {
        Duration age = duration.isNegative() ? Duration.ZERO : duration;
        if (age.toMinutes() < UNIT_THRESHOLD) {
            return age.toSeconds() + " s";
        }
        if (age.toHours() < UNIT_THRESHOLD) {
            return age.toMinutes() + " min";
        }
        return age.toDays() < UNIT_THRESHOLD ? age.toHours() + " h" : age.toDays() + " d";
    }
}
