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

    /** Starts every new tag, because an initiator of 0.12.0 awaits the listeners of no other marker. Stored tags may lack the third zero. */
    private static final String NEW_PREFIX = PREFIX + "0";

    private static final int RADIX = 36;
    private static final long TAGS = 60_466_176L;

    private OutcomeMarker() {}

    /** Returns the last part of a marker's id, which has at most eight characters. */
    public static String tag(long random) {
        return NEW_PREFIX + Long.toString(Math.floorMod(random, TAGS), RADIX);
    }

    public static boolean isMarker(BranchId branch) {
        int dot = branch.value().lastIndexOf('.');
        return dot >= 0 && branch.value().startsWith(PREFIX, dot + 1);
    }
}
