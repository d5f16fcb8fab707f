package dev.concordat.protocol;

import java.time.Duration;

/** Limits that coordinators and participants both observe (contract.md 1). */
public final class Limits {

    /** Largest request body, in bytes, except for {@code /v1/outcomes} and aborts. */
    public static final int MAX_BODY_BYTES = 64 * 1024;

    /** Largest request body of {@code /v1/outcomes} and of an abort, in bytes. */
    public static final int MAX_OUTCOMES_BODY_BYTES = 256 * 1024;

    /** Maximum number of branches in one transaction. */
    public static final int MAX_BRANCHES = 64;

    /** Maximum number of inquiries in one request. */
    public static final int MAX_INQUIRIES = 1_000;

    /** Maximum number of commits in one request. */
    public static final int MAX_COMMITS = 64;

    /** Maximum number of branches in one callback. */
    public static final int MAX_CALLBACK_BRANCHES = 256;

    /** Maximum number of locks that one transaction holds or waits for. */
    public static final int MAX_LOCKS = 64;

    /** How far the timestamp of a transaction id may be in the future. */
    public static final Duration MAX_AHEAD = Duration.ofMinutes(5);

    private Limits() {}
}
