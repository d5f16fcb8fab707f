package dev.concordat.coordinator.security;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The general permissions of a caller. Access to a specific transaction is checked when the log applies the command.
 */
public enum Role {
    /** Begins transactions, and decides those that it began. */
    CLIENT,
    /** Participates in transactions under its own name, and queries the outcomes of its branches. */
    PARTICIPANT,
    /** Has every permission. */
    OPERATOR,
    /** Reads everything, and changes nothing. */
    VIEWER;

    /** Returns the name used in settings and messages. */
    public String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the role with the given lower-case name. */
    public static Optional<Role> of(String wireName) {
        return Arrays.stream(values())
                .filter(role -> role.wireName().equals(wireName))
                .findFirst();
    }
}
