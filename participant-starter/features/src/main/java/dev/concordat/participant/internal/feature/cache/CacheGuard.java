package dev.concordat.participant.internal.feature.cache;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.util.StringUtils;

/**
 * Gives annotated methods a {@link GuardedCache} inside global transactions. An operation can name any manager or resolver, so
 * it is replaced by a copy that names this resolver, which delegates to the original one. Thread-safe.
 */
public final class CacheGuard implements CacheResolver, SmartInitializingSingleton {

    /** The name that this bean must have. */
    public static final String BEAN_NAME = "concordatCacheGuard";

    private final ListableBeanFactory beans;
    private final PendingEvictions pending;
    private final Map<CacheOperation, Original> originals = new ConcurrentHashMap<>();

    private record Original(CacheOperation operation, CacheResolver resolver) {}

    public CacheGuard(ListableBeanFactory beans, CacheBeans caches) {
        this.pending = caches.pending();
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        beans.getBeansOfType(CacheAspectSupport.class, false, false).forEach((name, interceptor) -> {
            CacheOperationSource source = interceptor.getCacheOperationSource();
            if (source != null) {
                interceptor.setCacheOperationSource(new GuardedOperations(name, interceptor, source));
            }
        });
        GuardedJCacheOperations.install(beans, this);
    }

    /** Whether the current thread's invocations need the guard. */
    boolean applies() {
        pending.sweep();
        return BranchScope.current().isPresent() || !pending.isEmpty();
    }

    Collection<? extends Cache> guard(Collection<? extends Cache> caches, boolean replaces) {
        BranchScope scope = BranchScope.current().orElse(null);
        return caches.stream()
                .map(cache -> new GuardedCache(CacheBeans.unwrap(cache), scope, replaces, pending))
                .toList();
    }

    @Override
    public Collection<? extends Cache> resolveCaches(CacheOperationInvocationContext<?> context) {
        Original original = Objects.requireNonNull(originals.get((CacheOperation) context.getOperation()));
        return guard(
                original.resolver().resolveCaches(new Invocation(original.operation(), context)),
                original.operation() instanceof CachePutOperation);
    }

    /** The operations of one interceptor. */
    private final class GuardedOperations implements CacheOperationSource {

        private final String interceptorName;
        private final CacheAspectSupport interceptor;
        private final CacheOperationSource delegate;
        private final Map<CacheOperation, CacheOperation> copies = new ConcurrentHashMap<>();

        GuardedOperations(String interceptorName, CacheAspectSupport interceptor, CacheOperationSource delegate) {
            this.interceptorName = interceptorName;
            this.interceptor = interceptor;
            this.delegate = delegate;
        }

        @Override
        public boolean isCandidateClass(Class<?> type) {
            return delegate.isCandidateClass(type);
        }

        @Override
        public boolean hasCacheOperations(Method method, @Nullable Class<?> type) {
            return delegate.hasCacheOperations(method, type);
        }

        @Override
        public @Nullable Collection<CacheOperation> getCacheOperations(Method method, @Nullable Class<?> type) {
            Collection<CacheOperation> operations = delegate.getCacheOperations(method, type);
            return operations == null || !applies()
                    ? operations
                    : operations.stream().map(this::copyOf).toList();
        }

        /** Looks the resolver up without a lock, because that may create beans. */
        private CacheOperation copyOf(CacheOperation operation) {
            CacheOperation copy = copies.get(operation);
            if (copy == null) {
                // Operations are equal if their descriptions are, so the name must identify the original.
                copy = CacheOperations.copy(operation, interceptorName + ": " + operation, BEAN_NAME);
                originals.put(copy, new Original(operation, resolverOf(operation)));
                copies.put(operation, copy);
            }
            return copy;
        }

        private CacheResolver resolverOf(CacheOperation operation) {
            if (StringUtils.hasText(operation.getCacheResolver())) {
                return BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                        beans, CacheResolver.class, operation.getCacheResolver());
            }
            if (StringUtils.hasText(operation.getCacheManager())) {
                return new SimpleCacheResolver(BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                        beans, CacheManager.class, operation.getCacheManager()));
            }
            return Objects.requireNonNull(interceptor.getCacheResolver());
        }
    }

    /** An invocation with the operation that the application has declared. */
    private record Invocation(CacheOperation operation, CacheOperationInvocationContext<?> context)
            implements CacheOperationInvocationContext<CacheOperation> {

        @Override
        public CacheOperation getOperation() {
            return operation;
        }

        @Override
        public Object getTarget() {
            return context.getTarget();
        }

        @Override
        public Method getMethod() {
            return context.getMethod();
        }

        @Override
        public @Nullable Object[] getArgs() {
            return context.getArgs();
        }
    }
}
