package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.lang.reflect.Method;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;

/**
 * Disables {@code @Cacheable} and {@code @CachePut} during a consistent read. A cached value is not from the snapshot, and a value from
 * the snapshot is stale for other callers. Evictions still run.
 */
public record SnapshotCacheOperations(CacheOperationSource delegate) implements CacheOperationSource {

    /** Wraps the source that the interceptor consults in each invocation. */
    public static void install(CacheAspectSupport interceptor) {
        CacheOperationSource source = interceptor.getCacheOperationSource();
        if (source != null && !(source instanceof SnapshotCacheOperations)) {
            interceptor.setCacheOperationSource(new SnapshotCacheOperations(source));
        }
    }

    @Override
    public boolean isCandidateClass(Class<?> type) {
        return delegate.isCandidateClass(type);
    }

    /** Does not depend on the thread, because it decides which beans get a proxy. */
    @Override
    public boolean hasCacheOperations(Method method, @Nullable Class<?> type) {
        return delegate.hasCacheOperations(method, type);
    }

    @Override
    public @Nullable Collection<CacheOperation> getCacheOperations(Method method, @Nullable Class<?> type) {
        Collection<CacheOperation> operations = delegate.getCacheOperations(method, type);
        return operations == null || SnapshotGuard.currentRead().isEmpty()
                ? operations
                : operations.stream()
                        .filter(CacheEvictOperation.class::isInstance)
                        .toList();
    }
}
