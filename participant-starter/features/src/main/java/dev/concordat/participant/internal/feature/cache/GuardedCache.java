package dev.concordat.participant.internal.feature.cache;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import dev.concordat.protocol.PrepareMode;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A cache as one invocation of an annotated method, or one direct call, sees it.
 *
 * @param scope the scope of the invocation, which a result that completes on another thread still belongs to
 * @param replaces whether a put is a change, as with {@code @CachePut}, and not the result of a miss
 */
record GuardedCache(Cache target, @Nullable BranchScope scope, boolean replaces, PendingEvictions pending)
        implements Cache {

    /** Whether data that the scope has read may include writes of a conversation. This can change with each statement or call. */
    static boolean maySeeUndecidedWrites(@Nullable BranchScope scope) {
        // An error response lists no held branch, although a 404 may be due to a held delete.
        return scope != null
                && (!scope.enlistments().isEmpty()
                        || scope.branches().hasSeenHeldBranch()
                        || (scope.prepareMode() == PrepareMode.ON_REQUEST
                                && scope.branches().calls().hasAnyFailed()));
    }

    @Override
    public String getName() {
        return target.getName();
    }

    @Override
    public Object getNativeCache() {
        return target.getNativeCache();
    }

    private boolean isPending(Object key) {
        return pending.contains(getName(), key);
    }

    @Override
    public @Nullable ValueWrapper get(Object key) {
        return isPending(key) ? null : target.get(key);
    }

    @Override
    public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
        return isPending(key) ? null : target.get(key, type);
    }

    /** A cache stores what its loader returns, so a loader that has seen undecided writes fails instead. */
    @Override
    @SuppressWarnings("unchecked") // The loader has returned it.
    public <T> @Nullable T get(Object key, Callable<T> loader) {
        if (isPending(key) || maySeeUndecidedWrites(scope)) {
            // The cache's lock is not taken, because its holder may be waiting for a row that this transaction has
            // locked.
            ValueWrapper cached = get(key);
            return cached == null ? load(key, loader) : (T) cached.get();
        }
        AtomicReference<@Nullable ValueWrapper> withheld = new AtomicReference<>();
        try {
            return target.get(key, () -> {
                T value = loader.call();
                if (maySeeUndecidedWrites(scope)) {
                    withheld.set(new SimpleValueWrapper(value));
                    throw new IllegalStateException("The value may contain undecided writes, and is not cached");
                }
                return value;
            });
        } catch (RuntimeException e) {
            ValueWrapper value = withheld.get();
            if (value == null) {
                throw e;
            }
            return (T) value.get();
        }
    }

    private static <T> T load(Object key, Callable<T> loader) {
        try {
            return loader.call();
        } catch (Exception e) {
            throw new ValueRetrievalException(key, loader, e);
        }
    }

    @Override
    public @Nullable CompletableFuture<?> retrieve(Object key) {
        return isPending(key) ? null : target.retrieve(key);
    }

    /** A cache shares the loader's future with other requests before its value is known, so a transaction loads alone. */
    @Override
    @SuppressWarnings("unchecked") // The loader has returned it.
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        if (scope == null && !isPending(key)) {
            return target.retrieve(key, loader);
        }
        Supplier<CompletableFuture<T>> miss = () -> loader.get().thenApply(value -> {
            put(key, value);
            return value;
        });
        CompletableFuture<?> cached = retrieve(key);
        return cached == null
                ? miss.get()
                : cached.thenCompose(value -> value == null
                        ? miss.get()
                        : CompletableFuture.completedFuture(
                                (T) (value instanceof ValueWrapper wrapper ? wrapper.get() : value)));
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        if (replaces && evictsAfterOutcome()) {
            evict(key);
        } else if (replaces || !(maySeeUndecidedWrites(scope) || isPending(key))) {
            store(key, value);
        }
    }

    private void store(Object key, @Nullable Object value) {
        if (evictsAfterOutcome() && TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            // A transaction-aware cache would defer a put, and a call that only reads would need a branch for that.
            target.putIfAbsent(key, value);
        } else {
            target.put(key, value);
        }
    }

    @Override
    public void evict(Object key) {
        if (evictsAfterOutcome()) {
            evictIfPresent(key);
        } else {
            target.evict(key);
        }
    }

    /** Unlike {@link #evict}, this acts immediately in a transaction-aware cache too. */
    @Override
    public boolean evictIfPresent(Object key) {
        repeatAfterOutcome(key, () -> target.evictIfPresent(key));
        return target.evictIfPresent(key);
    }

    @Override
    public void clear() {
        if (evictsAfterOutcome()) {
            invalidate();
        } else {
            target.clear();
        }
    }

    @Override
    public boolean invalidate() {
        repeatAfterOutcome(null, target::invalidate);
        return target.invalidate();
    }

    private boolean evictsAfterOutcome() {
        return scope != null && scope.rules().evictsCachesAfterOutcome();
    }

    private void repeatAfterOutcome(@Nullable Object key, Runnable eviction) {
        if (scope == null || !evictsAfterOutcome()) {
            return;
        }
        ScopeCallbacks callbacks = scope.extension(ScopeCallbacks.class).orElseThrow();
        Runnable release = pending.add(scope, getName(), key);
        boolean added = false;
        try {
            added = callbacks.addEviction(() -> {
                try {
                    eviction.run();
                } finally {
                    release.run();
                }
            });
        } finally {
            if (!added) {
                release.run();
            }
        }
    }
}
