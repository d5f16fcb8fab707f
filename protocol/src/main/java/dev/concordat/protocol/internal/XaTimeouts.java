package dev.concordat.protocol.internal;

import java.time.Duration;

/**
 * Stores the timeout of an XA branch in the last three digits of its fence row's {@code created_at}: an exponent and two digits,
 * so that 330 is 30 * 10^3 ms. The format of stored XA names is fixed, and a new column would need an {@code ALTER TABLE},
 * which prepared branches block. The format is durable: it must never change.
 */
public final class XaTimeouts {

    /** The SQL expression that reads the code from a fence row. */
    public static final String STORED_CODE = "microsecond(created_at) % 1000";

    private static final int MAX_CODE = 999;

    private XaTimeouts() {}

    /** Returns the SQL expression for the {@code created_at} of a new row, which is less than 2 ms in the past. */
    public static String createdAt(Duration timeout) {
        return "utc_timestamp(3) - interval " + (MAX_CODE + 1 - encode(timeout)) + " microsecond";
    }

    /** Rounds up, so that a branch never expires before its transaction. */
    static int encode(Duration timeout) {
        long digits = Math.max(1, timeout.toMillis());
        int exponent = 0;
        for (; digits > 99; exponent++) {
            digits = (digits + 9) / 10;
        }
        return (int) Math.min(MAX_CODE, exponent * 100L + digits);
    }

    /**
     * Returns the timeout of a branch. Starters up to 0.6 have stored it as the format id.
     *
     * @param code 0 if the fence row was not found
     */
    static Duration decode(long formatId, int code) {
        return Duration.ofMillis(
                formatId != XaNames.FORMAT_ID || code == 0
                        ? formatId
                        : (code % 100) * (long) Math.pow(10, Math.floorDiv(code, 100)));
    }
}
