package dev.concordat.protocol;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: the lease of one instance of a participant.
 *
 * @param cluster id of the coordinators' cluster; null if the coordinator does not send it
 * @param closedFor how long the cluster rejects new transactions because it was restored from a backup, as an ISO-8601
 *     duration; null if it accepts them
 * @param leader URL of the leader, which responds fastest; null if none is known
 * @param channel under which the instance receives its orders by polling; null if it receives callbacks
 */
public record LeaseView(
        String participant,
        String instance,
        String url,
        Instant expiresAt,
        @Nullable String cluster,
        @Nullable String closedFor,
        @Nullable String leader,
        @Nullable String channel) {}
