package dev.concordat.participant.internal.coordinator.client;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The result of registering an instance.
 *
 * @param problem why the coordinators cannot deliver to the instance; null if they can
 * @param closedFor how long they make no new decisions because they were restored from a backup; normally zero
 * @param expiresAt the end of the lease in the cluster's time, if known
 * @param undelivered whether every node refused the connection or the request, as opposed to responding too slowly
 */
public record LeaseReply(
        @Nullable String problem,
        Duration closedFor,
        Kind kind,
        @Nullable Instant expiresAt,
        boolean undelivered) {

    /** How the coordinators handled the request. */
    public enum Kind {
        /** Registered; the instance polls for its orders. */
        REGISTERED,
        /** Rejected because running instances of this participant use other databases. */
        CONFLICT,
        /** The token or the cluster id is wrong, so the instance cannot learn outcomes by inquiry either. */
        DENIED,
        /** Rejected for another reason, which a change of settings must fix. */
        REFUSED,
        /** No coordinator responded. */
        UNREACHABLE
    }

    static LeaseReply failed(String problem, Kind kind) {
        return new LeaseReply(problem, Duration.ZERO, kind, null, false);
    }
}
