package dev.concordat.protocol.internal;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Removes what editors, shells and the clipboard add to a text. */
public final class UserInput {

    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private static final String QUOTES = "\"'`“”„‘’«»";

    private UserInput() {}

    /**
     * Decodes UTF-8, or UTF-16 if a byte order mark announces it (as Windows PowerShell writes files). The mark is
     * removed.
     *
     * @throws CharacterCodingException if the bytes are not valid in that encoding
     */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        int first = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        Charset charset = first == 0xFEFF || first == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    }

    /** Removes leading and trailing white space, including no-break spaces and byte order marks. */
    public static String trim(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isBlank(text.charAt(start))) {
            start++;
        }
        while (start < end && isBlank(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    /**
     * Trims a path and replaces a leading {@code ~} with the user's home directory. A path that exists exactly as
     * written is returned unchanged, because an older version may have stored data there.
     */
    public static String path(String text) {
        String trimmed = trim(text);
        String expanded = trimmed.equals("~") || trimmed.startsWith("~/")
                ? System.getProperty("user.home") + trimmed.substring(1)
                : trimmed;
        return expanded.equals(text) || exists(text) ? text : expanded;
    }

    private static boolean exists(String path) {
        try {
            return Files.exists(Path.of(path));
        } catch (InvalidPathException malformed) {
            return false;
        }
    }

    private static boolean isBlank(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == BYTE_ORDER_MARK;
    }

    /** Trims a pasted text, and removes the straight or curly quotes around it. */
    public static String unquote(String text) {
        String trimmed = trim(text);
        boolean isQuoted = trimmed.length() > 2
                && QUOTES.indexOf(trimmed.charAt(0)) >= 0
                && QUOTES.indexOf(trimmed.charAt(trimmed.length() - 1)) >= 0;
        return isQuoted ? trim(trimmed.substring(1, trimmed.length() - 1)) : trimmed;
    }
}
