package dev.concordat.participant.lock;

/**
 * Rejects the writes of a lock's former holder. The starter provides a bean for the primary {@code DataSource}, which creates
 * the table {@code concordat_lock_token} at startup if the application injects it. Thread-safe.
 */
public interface FencingTokens {

    /**
     * Checks a token in the current local transaction, before the writes that the lock protects. The checks of other holders
     * wait until this transaction ends, and afterwards reject all lower tokens.
     *
     * @throws StaleTokenException if a greater token has been checked
     * @throws org.springframework.transaction.IllegalTransactionStateException if no local transaction is active
     */
    void check(String name, long token);

    /** Checks the token of a lock. */
    default void check(TimedLock lock) {
        check(lock.name(), lock.token());
    }
}
