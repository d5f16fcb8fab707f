package dev.concordat.protocol;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** The name of a lock. Transaction locks and timed locks share one namespace per cluster (contract.md 2). */
public record LockName(String value) implements Comparable<LockName> {

    /** Maximum length of a name, in UTF-16 code units. */
    public static final int MAX_LENGTH = 200;

    public LockName {
        // A URL path cannot contain "." or ".." as a segment.
        if (value.isBlank()
                || value.length() > MAX_LENGTH
                || value.equals(".")
                || value.equals("..")
                || value.codePoints().anyMatch(LockName::isUnprintable)) {
            throw new IllegalArgumentException("a lock name is 1 to " + MAX_LENGTH
                    + " characters without control characters, and is not blank, '.' or '..'");
        }
    }

    private static boolean isUnprintable(int codePoint) {
        return Character.isISOControl(codePoint) || Character.getType(codePoint) == Character.SURROGATE;
    }

    /** Returns the path of this lock's resource, with the name percent-encoded as one segment. */
    public String path() {
        return "/v1/locks/" + URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Override
    public int compareTo(LockName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
