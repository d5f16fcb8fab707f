package dev.concordat.participant;

import org.jspecify.annotations.Nullable;

/**
 * Work to run with a {@link GlobalTransactionTemplate}.
 *
 * @param <T> the result type
 * @param <E> the exception type
 */
@FunctionalInterface
public interface GlobalTransactionCallback<T extends @Nullable Object, E extends Throwable> {

    /**
     * Runs the work on the calling thread.
     *
     * @param transaction the current transaction, or null if the propagation mode runs the work without one
     */
    T execute(@Nullable GlobalTransaction transaction) throws E;
}
