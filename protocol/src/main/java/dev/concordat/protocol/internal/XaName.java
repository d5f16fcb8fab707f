package dev.concordat.protocol.internal;

import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * The name of an XA transaction, as MySQL and MariaDB store it. A branch has one of three durable forms:
 *
 * <ol>
 *   <li>from starters up to 0.6, the format id is the timeout in milliseconds, at most {@link Integer#MAX_VALUE};
 *   <li>the format id is {@link XaNames#FORMAT_ID};
 *   <li>the name is {@link #padded}.
 * </ol>
 *
 * @param format the format id, which the server ignores when it checks that a name is unique
 */
public record XaName(String gtrid, String bqual, long format) {

    private static final int PART_LENGTH = 64;
    private static final String PADDING = "~";

    /** Reads the columns of {@code XA RECOVER}. */
    public static XaName read(byte[] data, int gtridLength, long format) {
        String text = new String(data, StandardCharsets.ISO_8859_1);
        return new XaName(text.substring(0, gtridLength), text.substring(gtridLength), format);
    }

    /**
     * Returns a name that sorts after those of other XA users by every criterion: format id, lengths and text. MySQL's crash
     * recovery takes a name for the smaller one if its format id <em>or</em> the rest is smaller. Where the two disagree, it can
     * miss a prepared transaction in its sorted map, and then rolls it back.
     */
    public static XaName padded(String gtrid, String bqual) {
        return new XaName(pad(gtrid), pad(bqual), Integer.MAX_VALUE);
    }

    private static String pad(String part) {
        return PADDING.repeat(PART_LENGTH - part.length()) + part;
    }

    /** Whether this is the third form. A branch's own gtrid has at most 59 characters, so some padding is always there. */
    public boolean isPadded() {
        return format == Integer.MAX_VALUE && gtrid.startsWith(PADDING);
    }

    /** Returns the gtrid without padding; for a branch, {@code transaction:branch}. */
    public String key() {
        return unpad(gtrid);
    }

    /** Returns the bqual without padding; for a branch, its {@link XaNames#qualifier}. */
    public String qualifier() {
        return unpad(bqual);
    }

    private String unpad(String part) {
        int start = 0;
        while (isPadded() && part.startsWith(PADDING, start)) {
            start++;
        }
        return part.substring(start);
    }

    /** Returns the timeout of a branch, given the code in its fence row, or 0 if the row was not found. */
    public Duration timeout(int code) {
        return XaTimeouts.decode(isPadded() ? XaNames.FORMAT_ID : format, code);
    }

    /** Returns the name as XA statements take it. Only for the names of branches, which need no escaping. */
    public String sql() {
        return "'" + gtrid + "','" + bqual + "'," + format;
    }
}
