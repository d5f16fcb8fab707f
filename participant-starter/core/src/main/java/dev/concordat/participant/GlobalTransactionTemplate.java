package dev.concordat.participant;

import org.jspecify.annotations.Nullable;

/**
 * Runs code in a global transaction programmatically. The starter provides one thread-safe bean of this type.
 *
 * @see GlobalTransactional
 */
public interface GlobalTransactionTemplate {

    /**
     * Runs the callback with the default options.
     *
     * @return the callback's result, after the decision to commit
     * @throws GlobalTransactionAbortedException if the transaction aborted
     * @throws UnknownOutcomeException if the commit got no response in time
     * @throws E the callback's exception. By default an unchecked exception aborts and a checked one commits
     */
    default <T extends @Nullable Object, E extends Throwable> T execute(GlobalTransactionCallback<T, E> callback)
            throws E {
        return execute(GlobalTransactionOptions.DEFAULTS, callback);
    }

    /** Runs the callback like {@link #execute(GlobalTransactionCallback)}, with the given options. */
    <T extends @Nullable Object, E extends Throwable> T execute(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback) throws E;
}
