package dev.concordat.protocol.internal;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Makes a name that an application has chosen safe to show to an operator, and to send in a header. */
public final class DisplayNames {

    /** In UTF-16 code units. */
    public static final int MAX_LENGTH = 100;

    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private DisplayNames() {}

    /** Truncates the text, and replaces control, format and line-breaking characters by question marks. */
    public static String of(String text) {
        return UNPRINTABLE
                .matcher(text.substring(0, Math.min(text.length(), MAX_LENGTH)))
                .replaceAll("?");
    }

    /** Returns a business key as it is stored: trimmed and printable, or null if it is blank. */
    public static @Nullable String label(@Nullable String text) {
        String label = text == null ? "" : UserInput.trim(of(UserInput.trim(text)));
        return label.isEmpty() ? null : label;
    }

    /** Encodes a name as a value of an HTML form. */
    public static String encode(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    /** Reverses {@link #encode}. Malformed text is returned unchanged, because a name must not fail a call. */
    public static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return text;
        }
    }
}
