package dev.concordat.participant.internal.jdbc.postgresql;

import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the result of a catalog query. Concurrent callers share one execution and its failure, so the first branches
 * after a start do not each take a phase-two connection while they hold one of the application's. Thread-safe.
 */
final class CachedLookup<T> {

    private final Supplier<T> query;
    private final AtomicReference<@Nullable FutureTask<T>> current = new AtomicReference<>();

    CachedLookup(Supplier<T> query) {
        this.query = query;
    }

    /** Returns the result, or throws the query's exception. A failure is not cached. */
    T get() {
        FutureTask<T> lookup = Objects.requireNonNull(
                current.updateAndGet(known -> known == null ? new FutureTask<>(query::get) : known));
        // Only the first caller executes the task.
        lookup.run();
        try {
            return lookup.get();
        } catch (ExecutionException e) {
            current.compareAndSet(lookup, null);
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for a catalog query", e);
        }
    }

    void clear() {
        current.set(null);
    }
}
