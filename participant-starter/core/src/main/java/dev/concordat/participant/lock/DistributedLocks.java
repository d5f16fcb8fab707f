package dev.concordat.participant.lock;

import java.time.Duration;
import java.util.Optional;

/**
 * Acquires locks that end after a time unless they are renewed. The starter provides a bean. For a lock that lasts as long
 * as a global transaction, use {@code @GlobalTransactional(locks = ...)} instead.
 *
 * <p>A timed lock can end while its holder is paused, so protect writes with {@link FencingTokens}. If no coordinator
 * responds, methods throw Spring's {@code TransientDataAccessResourceException}. Thread-safe.
 */
public interface DistributedLocks {

    /**
     * Acquires a lock if it is free. Timed locks are not re-entrant.
     *
     * @param ttl how long the lock lasts, at most the coordinators' {@code max-lock-ttl}
     */
    Optional<TimedLock> tryAcquire(String name, Duration ttl);

    /**
     * Acquires a lock, and waits for it in order of arrival.
     *
     * @param ttl how long the lock lasts after it is granted
     * @return empty if the lock is still held after {@code maxWait}
     */
    Optional<TimedLock> tryAcquire(String name, Duration ttl, Duration maxWait) throws InterruptedException;

    /** Returns the lock that this thread has acquired through ShedLock or Spring Integration, for its token. */
    Optional<TimedLock> current(String name);
}
