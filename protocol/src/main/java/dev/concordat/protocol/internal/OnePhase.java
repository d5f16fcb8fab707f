package dev.concordat.protocol.internal;

/** What the starter and the audit share about one-phase commits. */
public final class OnePhase {

    /** The branch in the fence row of a one-phase commit. No coordinator has a record of that transaction. */
    public static final String FENCE_BRANCH = "onephase";

    private OnePhase() {}
}
