package dev.concordat.coordinator.lra;

import java.util.Locale;

/** The link relations of a participant. */
enum Relation {
    COMPENSATE,
    COMPLETE,
    STATUS,
    FORGET,
    AFTER,
    /** Called by applications, never by the coordinator. */
    LEAVE;

    String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
