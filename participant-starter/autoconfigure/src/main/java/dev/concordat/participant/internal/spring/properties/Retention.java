package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.springframework.boot.convert.DurationStyle;

/** The value of a property that is a retention period or {@code off}. */
record Retention(String property, String value) {

    /** YAML reads an unquoted {@code off} as {@code false}. */
    private static final Set<String> OFF = Set.of("off", "false", "never", "0", "-1");

    private static final Duration MAX_RETENTION = Duration.ofDays(36_500);

    /** Returns empty if purging is switched off. */
    Optional<Duration> parse() {
        String text = value.strip();
        if (OFF.contains(text.toLowerCase(Locale.ROOT))) {
            return Optional.empty();
        }
        if (text.matches("[+-]?[0-9]+")) {
            throw invalid("it has no unit");
        }
        Duration retention;
        try {
            retention = DurationStyle.detectAndParse(text);
        } catch (IllegalArgumentException e) {
            throw invalid("it is not a duration");
        }
        if (retention.isNegative() || retention.compareTo(MAX_RETENTION) > 0) {
            throw invalid("it is negative or longer than 100 years");
        }
        return retention.isZero() ? Optional.empty() : Optional.of(retention);
    }

    private InvalidSettingException invalid(String reason) {
        return new InvalidSettingException(
                property + " is '" + value + "': " + reason + ".",
                "Set it to a duration such as 7d or 12h, or to off to keep all rows.");
    }
}
