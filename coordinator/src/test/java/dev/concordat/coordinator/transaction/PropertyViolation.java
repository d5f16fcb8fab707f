package dev.concordat.coordinator.transaction;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Signals that a property of protocol.md is violated. No other exception counts as a violation. */
public final class PropertyViolation extends AssertionError {

    private static final long serialVersionUID = 1L;
    private static final Pattern NAMES = Pattern.compile("^([A-Z]\\d+(?:, [A-Z]\\d+)*): ");

    /**
     * Creates a violation.
     *
     * @param description the property's name, a colon, and the contradicting observation
     */
    public PropertyViolation(String description) {
        super(description);
    }

    /** Returns the property's name or names, such as {@code S3, S5}; empty if there is none. */
    public String property() {
        Matcher names = NAMES.matcher(String.valueOf(getMessage()));
        return names.find() ? names.group(1) : "";
    }
}
