package dev.concordat.coordinator.log;

import org.jspecify.annotations.Nullable;

/**
 * The log rejected a call: it is certain that nothing was or will be appended. The call may be retried immediately or
 * on another node.
 */
public final class LogRefusedException extends LogException {

    /** Why nothing was appended. */
    public enum Reason {
        /** No leader is known or elected. */
        NO_LEADER,
        /** The leader has not yet applied all earlier entries or compared its clock, or is transferring leadership. */
        NOT_READY,
        /** Too many calls are waiting. */
        OVERLOADED,
        /** The commands do not fit one entry. */
        TOO_LARGE,
        /** This node or the leader is low on disk space or memory, and the commands would start new work. */
        NO_SPACE,
        /** Like {@link #NO_SPACE}, and the leader has found no node with disk space to transfer its leadership to. */
        ALL_DISKS_LOW,
        /** This node is stopping, or could not execute the call. */
        UNAVAILABLE;

        public boolean isLackOfSpace() {
            return this == NO_SPACE || this == ALL_DISKS_LOW;
        }
    }

    private final Reason reason;

    public LogRefusedException(Reason reason, String message) {
        this(reason, message, null);
    }

    public LogRefusedException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
