package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;

/**
 * The time at which a log was created. It may replace a log that is lost, so {@link OlderIdRules} apply to older ids (I14).
 *
 * <p>The time is stored as a lease under a reserved name, which every version can apply. It restricts what a node proposes, and
 * never how an entry is applied, so all versions compute the same state. Logs of versions before 0.12.0 do not have it.
 */
public final class LogStart {

    /** The name in the instance directory. Each node may register, and the earliest registration counts. */
    public static final ParticipantName NAME = new ParticipantName("concordat-log-start");

    /** The lease ends this long after the start, so that no clean-up removes it. */
    private static final Duration LEASE = Duration.ofDays(36_500);

    private LogStart() {}

    /** Whether the log is new and has no start yet. It must get one before it decides anything. */
    public static boolean isDue(CoordinatorState state) {
        return state.nodes().level() == ClusterNodes.FIRST_LEVEL
                && state.table().size() == 0
                && state.table().lostUntil().equals(LogTime.ZERO)
                && state.directory().of(NAME).isEmpty();
    }

    /** Returns the command that records the start as its own log time plus the offset. */
    public static Command.Register record(String node, Duration offset) {
        return new Command.Register(NAME, node, "started", LEASE.plus(offset));
    }

    /** Returns the start, or {@link LogTime#ZERO} if the log has none. */
    public static LogTime of(CoordinatorState state) {
        LogTime earliest = null;
        for (Instance instance : state.directory().of(NAME)) {
            earliest = earliest == null ? instance.expiresAt() : LogTime.min(earliest, instance.expiresAt());
        }
        return earliest == null ? LogTime.ZERO : earliest.minus(LEASE);
    }

    /** Whether the log started after the id was created. */
    public static boolean isAfter(CoordinatorState state, TransactionId id) {
        return id.createdAtMillis() < of(state).millis();
    }

    /** Whether the id is older than the log, and unknown to it. */
    public static boolean isPrecededBy(CoordinatorState state, TransactionId id) {
        return isAfter(state, id) && state.find(id) == null;
    }
}
