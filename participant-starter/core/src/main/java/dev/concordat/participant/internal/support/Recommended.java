package dev.concordat.participant.internal.support;

/**
 * The newest set of {@code concordat.defaults}, as messages advise it (ADR 99). An explicit value takes precedence over the set, so
 * the advice for a behaviour also names the value that must be absent.
 */
public final class Recommended {

    public static final String SET = "2027-3";
    public static final String DEFAULTS = "concordat.defaults=" + SET;

    public static final String SINGLE_TRANSACTION = forFlag("concordat.single-transaction");

    private Recommended() {}

    /** Returns the configuration that turns on a flag of the set. */
    public static String forFlag(String flag) {
        return DEFAULTS + " (without " + flag + "=false)";
    }
}
