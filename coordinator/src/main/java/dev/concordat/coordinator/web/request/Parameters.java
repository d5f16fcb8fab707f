package dev.concordat.coordinator.web.request;

import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.internal.DisplayNames;
import dev.concordat.protocol.internal.UserInput;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses search parameters. An absent parameter matches everything, and a malformed one is rejected. */
public final class Parameters {

    private static final Pattern SMALL_NUMBER = Pattern.compile("[0-9]{1,3}");
    private static final Instant MAX_INSTANT = Instant.parse("9999-12-31T23:59:59.999Z");

    private Parameters() {}

    /** Returns the parsed parameter, or null if it is absent. */
    public static <T> @Nullable T parseOptional(String parameter, @Nullable String text, Function<String, T> parser) {
        return text == null ? null : Identifiers.parse("the query parameter " + parameter, text, parser);
    }

    /** As {@link #parseOptional}, for a keyword that may be written in any case. */
    public static <T> @Nullable T keyword(String parameter, @Nullable String text, Function<String, T> parser) {
        return parseOptional(parameter, text == null ? null : Texts.keyword(UserInput.unquote(text)), parser);
    }

    /** As {@link #parseOptional}, for a value that may have been pasted with blanks or quotes. */
    public static <T> @Nullable T pasted(String parameter, @Nullable String text, Function<String, T> parser) {
        return parseOptional(parameter, text == null ? null : UserInput.unquote(text), parser);
    }

    /** Parses the participant of a search, in any case. */
    public static @Nullable ParticipantName participant(@Nullable String text) {
        return pasted("participant", text, name -> new ParticipantName(name.toLowerCase(Locale.ROOT)));
    }

    /** Parses the label of a search. A long one is cut as it was when it was stored. */
    public static @Nullable String label(@Nullable String text) {
        return pasted(
                "label",
                text,
                value -> Optional.ofNullable(DisplayNames.label(value))
                        .orElseThrow(() -> new IllegalArgumentException("it is blank")));
    }

    /** Parses a page size from 1 to {@code max}, or returns {@code defaultValue} if it is absent. */
    public static int limit(@Nullable String text, int defaultValue, int max) {
        Integer value = parseOptional("limit", text, number -> {
            int limit = SMALL_NUMBER.matcher(number).matches() ? Integer.parseInt(number) : 0;
            if (limit < 1 || limit > max) {
                throw new IllegalArgumentException("it must be a number from 1 to " + max);
            }
            return limit;
        });
        return value == null ? defaultValue : value;
    }

    /** Parses an ISO-8601 UTC timestamp from 1970 to 9999, or returns null if it is absent. */
    public static @Nullable Instant instant(String parameter, @Nullable String text) {
        return parseOptional(parameter, text, value -> {
            Instant instant = parse(value);
            if (instant.isBefore(Instant.EPOCH) || instant.isAfter(MAX_INSTANT)) {
                throw new IllegalArgumentException("it must lie between the years 1970 and 9999");
            }
            return instant;
        });
    }

    private static Instant parse(String text) {
        if (text.endsWith("Z")) {
            try {
                return Instant.parse(text);
            } catch (DateTimeException malformed) {
                // Reported by the exception below.
            }
        }
        throw new IllegalArgumentException("write a UTC timestamp such as 2026-03-01T12:00:00Z");
    }
}
