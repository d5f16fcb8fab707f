package dev.concordat.coordinator.transaction;

import org.jspecify.annotations.Nullable;

/**
 * The right of one request to run in an active saga (R17). The begin is turn 0, and each resume starts the next.
 *
 * @param claim the name that the resuming request chose; null for turn 0
 * @param suspended whether the turn has ended, so that the next may start
 * @param since when the turn started, or when it ended if it has
 * @param expiresAt when the running request is presumed dead; null if only the saga's deadline limits it
 */
public record Turn(
        int number,
        @Nullable String claim,
        boolean suspended,
        LogTime since,
        @Nullable LogTime expiresAt) {

    Turn next(@Nullable String newClaim, LogTime now, @Nullable LogTime expiry) {
        return new Turn(number + 1, newClaim, false, now, expiry);
    }

    Turn suspendedAt(LogTime now) {
        return new Turn(number, claim, true, now, null);
    }

    boolean isExpired(LogTime now) {
        return expiresAt != null && !now.isBefore(expiresAt);
    }
}
