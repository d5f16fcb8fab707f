package dev.concordat.participant.internal.transaction.branch;

import java.util.Locale;
import java.util.stream.Stream;

/** How work has collided with a concurrent transaction. The same work may succeed in a new transaction. */
public enum Conflict {
    /** A database could not order the two transactions, or one would have overwritten the other's change. */
    SERIALIZATION,
    /** A database or the coordinators chose the transaction as the victim of a deadlock. */
    DEADLOCK,
    /** An optimistic version check has failed. */
    VERSION,
    /** Any other conflict, also one that only a newer version knows. */
    OTHER;

    static Conflict parse(Object wireName) {
        return Stream.of(values())
                .filter(conflict -> conflict.wireName().equals(wireName))
                .findFirst()
                .orElse(OTHER);
    }

    public String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
