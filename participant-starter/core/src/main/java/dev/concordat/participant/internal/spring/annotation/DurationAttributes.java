package dev.concordat.participant.internal.spring.annotation;

import dev.concordat.participant.internal.spring.settings.TrainingRun;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.StringValueResolver;

/** Parses the attributes of {@code @GlobalTransactional} that are durations, which may contain property placeholders. */
record DurationAttributes(StringValueResolver placeholders) {

    static final Set<String> NAMES = Set.of("timeout", "lockWait", "awaitCompletion");

    /** Returns the duration; empty if the default applies. Throws an exception with the remedy if there is neither. */
    Optional<Duration> parse(String attribute, String declared) {
        String label = attribute + " = \"" + declared + "\"";
        String value = TrainingRun.orSubstitute(() -> resolve(label, declared), () -> "");
        if (value.isEmpty()) {
            return Optional.empty();
        }
        if (value.matches("\\+?0*[1-9][0-9]*")) {
            throw new IllegalArgumentException(label + " means " + value + " milliseconds. Write " + value
                    + "s for seconds or " + value + "ms for milliseconds");
        }
        try {
            return Optional.of(DurationStyle.detectAndParse(value));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    label + (value.equals(declared) ? "" : " is '" + value + "', which")
                            + " is not a duration. Write one such as 30s, 72h or PT30S",
                    e);
        }
    }

    /** Depending on the application's configuration, Spring either rejects an unknown placeholder or leaves it in place. */
    private String resolve(String label, String declared) {
        if (!declared.contains("${")) {
            return declared;
        }
        String problem =
                label + " has a placeholder without a value. Set the property, or give a default, as in ${name:30s}";
        String value;
        try {
            value = Objects.requireNonNullElse(placeholders.resolveStringValue(declared), "");
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(problem, e);
        }
        if (value.contains("${")) {
            throw new IllegalArgumentException(problem);
        }
        return value.strip();
    }
}
