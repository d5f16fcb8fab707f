package dev.concordat.coordinator.web.request;

import dev.concordat.protocol.internal.DurationText;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Parses the durations in requests, which are positive and in a format that {@link DurationText} accepts. */
public final class Durations {

    private static final Duration MIN = Duration.ofMillis(1);

    private Durations() {}

    /**
     * Reads a duration.
     *
     * @throws IllegalArgumentException if it is malformed, shorter than a millisecond or longer than {@code max}
     */
    public static Duration parse(String text, Duration max) {
        return parse(text, max, null);
    }

    /** Reads a duration as above, with the limit that the named property sets. */
    public static Duration parse(String text, Duration max, @Nullable String property) {
        Duration duration = parse(text);
        if (duration.compareTo(MIN) < 0) {
            throw new IllegalArgumentException("the duration must be at least a millisecond");
        }
        if (duration.compareTo(max) > 0) {
            throw new IllegalArgumentException("the duration must be at most " + max
                    + (property == null ? "" : " (the coordinators' " + property + ")"));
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
