package dev.concordat.protocol;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: a lock with its holder and its waiters. In a list, a lock that is free but has waiters has no holder.
 *
 * @param holder the holder of a timed lock
 * @param transaction the holder of a transaction lock
 * @param owner the principal that owns the timed lock or the transaction
 * @param token the fencing token, which is greater than that of every earlier grant
 * @param expiresAt when a timed lock ends unless it is renewed
 * @param waiters in order of arrival; null in the response to an acquisition
 */
public record LockView(
        String name,
        @Nullable String holder,
        @Nullable String transaction,
        @Nullable String owner,
        @Nullable Long token,
        @Nullable Instant acquiredAt,
        @Nullable Instant expiresAt,
        @Nullable List<LockWaiterView> waiters) {}
