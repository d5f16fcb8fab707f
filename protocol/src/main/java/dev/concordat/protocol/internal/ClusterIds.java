package dev.concordat.protocol.internal;

import java.util.regex.Pattern;

/** Validates cluster ids. A valid id is safe in a header, an SQL literal and the name of a prepared transaction. */
public final class ClusterIds {

    /** The id of a cluster that is not given one. */
    public static final String STANDARD = "concordat";

    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9_-]{1,63}");

    private ClusterIds() {}

    public static boolean isValid(String id) {
        return FORM.matcher(id).matches();
    }

    /**
     * Returns the id.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static String check(String id) {
        if (!isValid(id)) {
            throw new IllegalArgumentException("a cluster id is 1 to 63 letters, digits, hyphens and underscores");
        }
        return id;
    }
}
