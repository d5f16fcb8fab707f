package dev.concordat.coordinator.console;

import dev.concordat.coordinator.log.LogStatus;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of this node's status.
 *
 * @param at this node's time, so that a browser with a wrong clock still shows correct ages
 * @param leader the leader known to this node, if any
 * @param role this node's role
 * @param active the undecided transactions, including those that only their services have reported
 * @param remembered the number of transactions in the state, including finished ones
 * @param second the statistics of the last second
 */
record NodeStatus(
        Instant at,
        String node,
        @Nullable String leader,
        String role,
        int active,
        int committing,
        int aborting,
        int remembered,
        SecondStats second) {

    static NodeStatus of(
            Instant now,
            LogStatus status,
            InFlightSummary inFlightSummary,
            int unlogged,
            int remembered,
            SecondStats second) {
        return new NodeStatus(
                now,
                status.node(),
                status.leader(),
                status.role().name().toLowerCase(Locale.ROOT),
                inFlightSummary.active() + unlogged,
                inFlightSummary.committing(),
                inFlightSummary.aborting(),
                remembered,
                second);
    }
}
