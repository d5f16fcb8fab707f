package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import org.jspecify.annotations.Nullable;

/**
 * A lock that is held.
 *
 * @param token the fencing token, greater than that of every earlier grant (R12)
 * @param expiresAt when a timed lock ends; null for a transaction lock
 */
public record Lock(
        LockName name,
        LockHolder holder,
        long token,
        LogTime acquiredAt,
        @Nullable LogTime expiresAt) {

    public Lock {
        if ((expiresAt == null) != (holder instanceof LockHolder.Transaction)) {
            throw new IllegalArgumentException("I18: a timed lock expires, and a transaction lock does not (R11)");
        }
    }

    /** Whether this is a timed lock that has ended at the given time. */
    public boolean isExpired(LogTime time) {
        return expiresAt != null && !time.isBefore(expiresAt);
    }

    Lock renewedUntil(LogTime time) {
        return new Lock(name, holder, token, acquiredAt, time);
    }
}
