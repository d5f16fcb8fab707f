package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.LogStart;
import dev.concordat.protocol.ParticipantName;

/** Names in the instance directory that are reserved, and not available to participants. */
public final class ReservedNames {

    /** The name under which removed nodes are listed, which must not rejoin. */
    public static final ParticipantName REMOVED_NODES = new ParticipantName("concordat-removed-nodes");

    private ReservedNames() {}

    public static boolean contains(ParticipantName name) {
        return name.equals(REMOVED_NODES) || name.equals(LogStart.NAME);
    }
}
