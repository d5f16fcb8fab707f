package dev.concordat.participant.internal.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The result of registering an instance.
 *
 * @param problem why the coordinators cannot deliver to it; null if they can
 * @param closedFor for how long they decide nothing new, because they were restored from a backup; zero if they do
 */
public record LeaseReply(@Nullable String problem, Duration closedFor, Kind kind) {

    /** What the coordinators did with the request. */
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
