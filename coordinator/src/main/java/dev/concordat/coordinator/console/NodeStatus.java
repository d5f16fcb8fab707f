package dev.concordat.coordinator.console;

import dev.concordat.coordinator.log.LogStatus;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of this node's status.
 *
 * @param at this node's time, so that a browser with a wrong clock still shows correct ages
 * @param leader the leader known to this node, if any
 * @param role this node's role
 * @param down the members that do not respond to this node
 * @param failureTolerance see {@link LogStatus#failureTolerance}
 * @param active the undecided transactions, including those that only their services have reported
 * @param remembered the number of transactions in the state, including finished ones
 * @param second the statistics of the last second
 */
record NodeStatus(
        Instant at,
        String node,
        @Nullable String leader,
        String role,
        List<String> down,
        int failureTolerance,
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
                status.members().stream()
                        .filter(member -> !member.isUp())
                        .map(LogStatus.Member::node)
                        .toList(),
                status.failureTolerance(),
                inFlightSummary.active() + unlogged,
                inFlightSummary.committing(),
                inFlightSummary.aborting(),
                remembered,
                second);
    }
}
