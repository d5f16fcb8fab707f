package dev.concordat.verification.pools.sessions;

/** The state of a session that programs change. Value 0 is the one that a new session has. */
enum Variable {
    /** A custom variable that only the {@link Stack} sets, and that some services declare. */
    TENANT,
    /** A custom variable that no service declares. */
    NOTE,
    TIME_ZONE,
    SCHEMA
}
