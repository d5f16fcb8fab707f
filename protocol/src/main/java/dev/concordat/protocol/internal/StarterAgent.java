package dev.concordat.protocol.internal;

/** How the starter identifies itself in its requests to the coordinators. */
public final class StarterAgent {

    /** The {@code User-Agent}. */
    public static final String NAME = "concordat-starter";

    /** Names the problem type that a starter knows, and that one of the previous release does not. */
    public static final String PROBLEMS_HEADER = "Concordat-Problems";

    /** The slug of that type. */
    public static final String LOW_DISK_SPACE = "low-disk-space";

    private StarterAgent() {}
}
