package dev.concordat.coordinator.web.request;

import dev.concordat.protocol.internal.DurationText;
import java.time.Duration;

/** Parses the durations in requests, which are positive and in a format that {@link DurationText} accepts. */
public final class Durations {

    private static final Duration SHORTEST = Duration.ofMillis(1);

    private Durations() {}

    /**
     * Reads a duration.
     *
     * @throws IllegalArgumentException if it is malformed, shorter than a millisecond or longer than {@code longest}
     */
    public static Duration parse(String text, Duration longest) {
        Duration duration = parse(text);
        if (duration.compareTo(SHORTEST) < 0) {
            throw new IllegalArgumentException("the duration must be at least a millisecond");
        }
        if (duration.compareTo(longest) > 0) {
            throw new IllegalArgumentException("the duration must be at most " + longest);
        }
        return duration;
    }

    /**
     * Reads a duration of any length, zero too.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static Duration parse(String text) {
        return DurationText.parse(text);
    }
}
