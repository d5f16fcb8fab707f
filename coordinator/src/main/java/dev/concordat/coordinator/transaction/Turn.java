package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.internal.HeartbeatTerms;
import dev.concordat.protocol.internal.TurnPrefix;
import org.jspecify.annotations.Nullable;

/**
 * The right of one request to run in an active saga (R17). The begin is turn 0, and each resume starts the next.
 *
 * @param claim the name that the resuming request chose; null for turn 0
 * @param suspended whether the turn has ended, so that the next may start
 * @param since when the turn started, or when it was cancelled or ended if it has
 * @param expiresAt when the running request is presumed dead; null if only the saga's deadline limits it
 * @param heartbeat the terms that the running request has declared. It then also names its turn when it decides the saga
 * @param tokenBefore the highest lock token when the turn started; null in turn 0 and below level 12
 * @param lastCancelled the latest turn that was cancelled, which may be this one; 0 if there is none
 */
public record Turn(
        int number,
        @Nullable String claim,
        boolean suspended,
        LogTime since,
        @Nullable LogTime expiresAt,
        @Nullable HeartbeatTerms heartbeat,
        @Nullable Long tokenBefore,
        int lastCancelled) {

    Turn(int number, @Nullable String claim, boolean suspended, LogTime since, @Nullable LogTime expiresAt) {
        this(number, claim, suspended, since, expiresAt, null, null, 0);
    }

    Turn next(@Nullable String newClaim, LogTime now, @Nullable LogTime expiry) {
        return new Turn(number + 1, newClaim, false, now, expiry, null, null, lastCancelled);
    }

    Turn with(@Nullable HeartbeatTerms terms, @Nullable Long token) {
        return new Turn(number, claim, suspended, since, expiresAt, terms, token, lastCancelled);
    }

    Turn withTimes(LogTime start, @Nullable LogTime expiry) {
        return new Turn(number, claim, suspended, start, expiry, heartbeat, tokenBefore, lastCancelled);
    }

    Turn suspendedAt(LogTime now) {
        return new Turn(number, claim, true, now, null, null, null, lastCancelled);
    }

    Turn cancelledAt(LogTime now) {
        return new Turn(number, claim, false, now, null, null, tokenBefore, number);
    }

    boolean isExpired(LogTime now) {
        return expiresAt != null && !now.isBefore(expiresAt);
    }

    public boolean isRunning() {
        return !suspended && !isCancelled();
    }

    /** Whether this turn was cancelled. It is suspended once all its branches have ended. */
    public boolean isCancelled() {
        return number > 0 && lastCancelled == number;
    }

    boolean owns(BranchId branch) {
        return TurnPrefix.turnOf(branch) == number;
    }
}
