package dev.concordat.participant.lock;

import java.time.Duration;

/** One grant of a timed lock. Thread-safe. */
public interface TimedLock extends AutoCloseable {

    /** Returns the lock's name. */
    String name();

    /** Returns the fencing token, which is greater than that of every earlier grant. */
    long token();

    /**
     * Makes the lock last {@code ttl} from now, which may also shorten it.
     *
     * @return false if the lock has already ended
     */
    boolean renew(Duration ttl);

    /**
     * Releases the lock, unless it has ended. If no coordinator responds, the lock ends with its time.
     *
     * <p>In a global transaction, the release takes effect when that has finished. The transaction aborts if the lock has
     * already ended or cannot be kept.
     */
    @Override
    void close();
}
