package dev.concordat.protocol.internal;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses unsigned durations in ISO-8601 ({@code PT30S}) or with units ({@code 30s}, {@code 1h30m}), in any case. */
public final class DurationText {

    private static final Pattern ISO =
            Pattern.compile("(?i)P(?=.)(\\d+D)?(T(?=.)(\\d+H)?(\\d+M)?(\\d+(\\.\\d{1,9})?S)?)?");
    private static final Pattern WITH_UNITS = Pattern.compile("(?i)(?=.)(?:(\\d+)d)?(?:(\\d+)h)?(?:(\\d+)m)?"
            + "(?:(\\d+(?:\\.\\d{1,9})?)s)?(?:(\\d+)ms)?(?:(\\d+)us)?(?:(\\d+)ns)?");

    /** The form in which the starter sends most timeouts. */
    private static final Pattern SECONDS = Pattern.compile("PT(\\d{1,9}(?:\\.\\d{1,9})?)S");

    private DurationText() {}

    /**
     * Parses a duration. A number without a unit is rejected, because it could mean seconds or milliseconds.
     *
     * @throws IllegalArgumentException if the text is malformed; the message says how to write it
     */
    public static Duration parse(String text) {
        Matcher seconds = SECONDS.matcher(text);
        if (seconds.matches()) {
            return Duration.ofNanos(
                    new BigDecimal(seconds.group(1)).movePointRight(9).longValue());
        }
        String trimmed = UserInput.trim(text);
        Matcher units = WITH_UNITS.matcher(trimmed);
        try {
            if (ISO.matcher(trimmed).matches()) {
                return Duration.parse(trimmed);
            }
            if (units.matches()) {
                return Duration.parse("PT" + number(units, 4) + "S")
                        .plusDays(Long.parseLong(number(units, 1)))
                        .plusHours(Long.parseLong(number(units, 2)))
                        .plusMinutes(Long.parseLong(number(units, 3)))
                        .plusMillis(Long.parseLong(number(units, 5)))
                        .plusNanos(Math.multiplyExact(Long.parseLong(number(units, 6)), 1_000))
                        .plusNanos(Long.parseLong(number(units, 7)));
            }
        } catch (DateTimeException | ArithmeticException | NumberFormatException tooLong) {
            throw new IllegalArgumentException("the duration is too long to be represented", tooLong);
        }
        throw new IllegalArgumentException(
                "write a duration with its unit, such as 500ms, 30s or 1h30m, or in ISO-8601, such as PT30S");
    }

    private static String number(Matcher units, int group) {
        return Objects.requireNonNullElse(units.group(group), "0");
    }
}
