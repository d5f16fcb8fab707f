package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The time at which a log was created. It may replace a log that is lost, so no abort is presumed for an older id (I14).
 *
 * <p>An older id may also be new: its initiator's clock is behind, or it began before the cluster. So for a while the initiator
 * can still decide it, because it alone knows whether it has requested the commit before.
 *
 * <p>The time is stored as a lease under a reserved name, which every version can apply. It restricts what a node proposes, and
 * never how an entry is applied, so all versions compute the same state. Logs of versions before 0.12.0 do not have it.
 */
public final class LogStart {

    /** The name in the instance directory. Each node may register, and the earliest registration counts. */
    public static final ParticipantName NAME = new ParticipantName("concordat-log-start");

    /** The lease ends this long after the start, so that no clean-up removes it. */
    private static final Duration LEASE = Duration.ofDays(36_500);

    /** How much older than the log an id may be for its initiator to decide it. */
    private static final Duration ALLOWED_SKEW = Limits.MAX_AHEAD;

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

    /** Whether the id is older than the log, and unknown to it. */
    public static boolean isPrecededBy(CoordinatorState state, TransactionId id) {
        return id.createdAtMillis() < of(state).millis() && state.find(id) == null;
    }

    /** Returns why the command must not be proposed, or null if it may. A restore's own limit applies in the state machine. */
    public static @Nullable Rejection refusalOf(CoordinatorState state, Command command) {
        TransactionId id = switch (command) {
            case Command.Begin begin -> begin.id();
            case Command.DecideCommit commit -> commit.id();
            case Command.DecideAbort abort -> abort.id();
            case Command.InquireExpired inquiry -> inquiry.id();
            default -> null;
        };
        if (id == null || !isPrecededBy(state, id) || state.table().mayBeLost(id)) {
            return null;
        }
        LogTime start = of(state);
        if (command instanceof Command.InquireExpired
                || id.createdAtMillis() < start.minus(ALLOWED_SKEW).millis()) {
            return new Rejection.OlderThanLog(id, start);
        }
        return command instanceof Command.DecideAbort abort && !rulesOutCommit(abort.reason())
                ? new Rejection.AbortUnproven(id)
                : null;
    }

    /** A failed vote or a silent initiator may follow a commit in the lost log. A deadlock's victim is still working. */
    private static boolean rulesOutCommit(AbortReason reason) {
        return reason == AbortReason.REQUESTED || reason == AbortReason.DEADLOCK;
    }
}
