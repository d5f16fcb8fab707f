package dev.concordat.coordinator.lra;

import org.jspecify.annotations.Nullable;

/**
 * One long running action. Times are milliseconds since the epoch.
 *
 * @param id the last path segment of its URL
 * @param parent the id of the enclosing LRA, or null at the top level
 * @param owner the principal that started it, or empty for an anonymous caller
 * @param closedEarly whether it was closed while the top-level LRA was active, so that its participants must remain
 *     able to compensate until they receive {@code forget}
 * @param endedAt zero until it has ended
 */
record Lra(
        String id,
        @Nullable String parent,
        String clientId,
        String owner,
        LraStatus status,
        boolean closedEarly,
        long startedAt,
        long deadline,
        long endedAt) {

    /** A time that is never reached: the end of the year 9999. */
    static final long NEVER = 253_402_300_799_999L;

    static Lra started(String id, @Nullable String parent, String clientId, String owner, long now, long deadline) {
        LraLimit.CLIENT_ID.check(clientId.length());
        return new Lra(id, parent, clientId, owner, LraStatus.ACTIVE, false, now, deadline, 0);
    }

    boolean isActive() {
        return status == LraStatus.ACTIVE;
    }

    Lra withDeadline(long newDeadline) {
        return new Lra(id, parent, clientId, owner, status, closedEarly, startedAt, newDeadline, endedAt);
    }

    Lra closing(boolean early) {
        return new Lra(id, parent, clientId, owner, LraStatus.CLOSING, early, startedAt, deadline, 0);
    }

    Lra cancelling() {
        return new Lra(id, parent, clientId, owner, LraStatus.CANCELLING, false, startedAt, deadline, 0);
    }

    Lra ended(boolean failed, long now) {
        LraStatus success = status.isClose() ? LraStatus.CLOSED : LraStatus.CANCELLED;
        LraStatus failure = status.isClose() ? LraStatus.FAILED_TO_CLOSE : LraStatus.FAILED_TO_CANCEL;
        return new Lra(id, parent, clientId, owner, failed ? failure : success, closedEarly, startedAt, deadline, now);
    }
}
