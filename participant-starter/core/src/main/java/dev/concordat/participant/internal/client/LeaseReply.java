package dev.concordat.participant.internal.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The result of registering an instance.
 *
 * @param problem why the coordinators cannot deliver to the instance; null if they can
 * @param closedFor how long they make no new decisions because they were restored from a backup; normally zero
 */
public record LeaseReply(@Nullable String problem, Duration closedFor, Kind kind) {

    /** How the coordinators handled the request. */
    public enum Kind {
        /** Registered; the instance polls for its orders. */
        POLLING,
        /** Registered; the instance receives callbacks. */
        CALLBACKS,
        /** Rejected as invalid, which is how older coordinators respond to a channel or to databases. */
        UNSUPPORTED,
        /** Rejected because running instances of this participant use other databases. */
        CONFLICT,
        /** Rejected for another reason, which a change of settings must fix. */
        REFUSED,
        /** No coordinator responded. */
        UNREACHABLE
    }

    /** Creates the reply to an instance that was registered for callbacks, or whose request failed for this reason. */
    public LeaseReply(@Nullable String problem, Duration closedFor) {
        this(problem, closedFor, problem == null ? Kind.CALLBACKS : Kind.REFUSED);
    }

    static LeaseReply failed(String problem, Kind kind) {
        return new LeaseReply(problem, Duration.ZERO, kind);
    }
}
