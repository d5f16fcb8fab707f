package dev.concordat.protocol.internal;

/** The transaction lock by which a starter learns that it may release the timed locks of a transaction (ADR 68). */
public final class CompletionLock {

    /** The start of its name. Changing it needs a new feature level, because a suspension releases such locks. */
    public static final String PREFIX = "concordat:completion:";

    private CompletionLock() {}
}
