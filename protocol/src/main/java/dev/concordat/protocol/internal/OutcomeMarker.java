package dev.concordat.protocol.internal;

import dev.concordat.protocol.BranchId;

/**
 * Names the branch of a call that has no prepared work, but listeners that wait for its outcome (ADR 91). Services treat it
 * as prepared, so it forces a decision and is never omitted. Requests to the coordinators list it as read-only, so it receives
 * no order. Its tag is random, so that an execution whose response was discarded has another branch.
 */
public final class OutcomeMarker {

    /** No call number, database tag or resource tag starts like this. */
    private static final String PREFIX = "00";

    /** Starts the tags of callees that send a {@link ListenerReport}. The tags of 0.11.0 have no third zero. */
    private static final String REPORTED_PREFIX = PREFIX + "0";

    private static final int RADIX = 36;
    private static final long TAGS = 60_466_176L;

    private OutcomeMarker() {}

    /** Returns the last part of a marker's id, which has at most eight characters. */
    public static String tag(long random) {
        return REPORTED_PREFIX + Long.toString(Math.floorMod(random, TAGS), RADIX);
    }

    public static boolean isMarker(BranchId branch) {
        return hasTag(branch.value(), PREFIX);
    }

    /** Whether the branch is a marker whose callee reports when its listeners have run. */
    static boolean isReported(String branch) {
        return hasTag(branch, REPORTED_PREFIX);
    }

    private static boolean hasTag(String branch, String prefix) {
        int dot = branch.lastIndexOf('.');
        return dot >= 0 && branch.startsWith(prefix, dot + 1);
    }
}
