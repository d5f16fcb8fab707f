package dev.concordat.participant.internal.jdbc.postgresql;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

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
                current.updateAndGet(known -> known == null ? new FutureTask<>(this::queryUnsynchronized) : known));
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

    /** Spring would bind the phase-two connection to the caller's transaction, which may then wait for another lookup. */
    private T queryUnsynchronized() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return query.get();
        }
        List<TransactionSynchronization> registered = TransactionSynchronizationManager.getSynchronizations();
        TransactionSynchronizationManager.clearSynchronization();
        try {
            return query.get();
        } finally {
            TransactionSynchronizationManager.initSynchronization();
            registered.forEach(TransactionSynchronizationManager::registerSynchronization);
        }
    }

    void clear() {
        current.set(null);
    }
}
