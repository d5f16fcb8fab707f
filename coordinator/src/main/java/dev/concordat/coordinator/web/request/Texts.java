package dev.concordat.coordinator.web.request;

import dev.concordat.protocol.internal.UserInput;
import java.util.Locale;

/** Limits free text in requests, so that it can be stored, logged and displayed unchanged. */
public final class Texts {

    public static final int MAX_NAME = 200;
    public static final int MAX_REASON = 1_000;
    /** The maximum length of a structured value, checked before it is parsed. */
    public static final int MAX_VALUE = 2_048;

    private static final int MAX_QUOTED = 60;

    private Texts() {}

    /**
     * Validates and returns the text.
     *
     * @throws IllegalArgumentException if it is too long, or contains a control character or an unpaired surrogate
     */
    public static String validate(String text, int maxLength) {
        if (text.length() > maxLength) {
            throw new IllegalArgumentException(
                    String.format(Locale.ROOT, "it is longer than %,d characters", maxLength));
        }
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            if (Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE) {
                throw new IllegalArgumentException("it contains a control character or half a surrogate pair");
            }
            i += Character.charCount(c);
        }
        return text;
    }

    /**
     * Makes a reason fit for storing and logging: control characters become blanks, and the text is cut at
     * {@link #MAX_REASON}. A reason is a comment on a request, so it must not make the request fail.
     */
    public static String sanitizeReason(String text) {
        String truncated = text.length() <= MAX_REASON ? text : text.substring(0, MAX_REASON - 1) + "…";
        return truncated.replaceAll("\\p{Cc}+", " ").replaceAll("\\p{Cs}", "?");
    }

    /** Normalizes a keyword to its wire form, so that {@code READ_ONLY} is read as {@code read-only}. */
    public static String keyword(String text) {
        return UserInput.trim(text).toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns the {@link #keyword} of the text.
     *
     * @throws IllegalArgumentException if it is neither {@code first} nor {@code second}
     */
    public static String oneOf(String text, String first, String second) {
        String word = keyword(text);
        if (word.equals(first) || word.equals(second)) {
            return word;
        }
        throw new IllegalArgumentException("it must be " + first + " or " + second);
    }

    /** Quotes a caller's input for a message: truncated, and without control characters. */
    public static String quote(String text) {
        String printable = text.replaceAll("[\\p{Cntrl}\\p{Cs}]", "?");
        return "'" + (printable.length() <= MAX_QUOTED ? printable : printable.substring(0, MAX_QUOTED) + "…") + "'";
    }
}
