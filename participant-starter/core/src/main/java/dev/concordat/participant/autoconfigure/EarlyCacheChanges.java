package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.context.BranchScope;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheableOperation;

/**
 * Names each method with {@code @CacheEvict} or {@code @CachePut} that is called in a global transaction, once. Spring changes
 * the cache as the method returns, and there the branch is prepared and not decided. The keys could be evicted again by the
 * outcome only if they were computed on another thread, where what they are made of need not be there. Thread-safe.
 */
final class EarlyCacheChanges extends StaticMethodMatcherPointcut implements MethodBeforeAdvice {

    private static final Logger LOG = LoggerFactory.getLogger(EarlyCacheChanges.class);

    /** Of its own: Spring's is a bean that is being made while advisors are asked what they match. */
    private final CacheOperationSource operations = new AnnotationCacheOperationSource();

    private final Set<Method> told = ConcurrentHashMap.newKeySet();

    @Override
    public boolean matches(Method method, Class<?> type) {
        Collection<CacheOperation> found = operations.getCacheOperations(method, type);
        return found != null && found.stream().anyMatch(operation -> !(operation instanceof CacheableOperation));
    }

    @Override
    public void before(Method method, @Nullable Object[] arguments, @Nullable Object target) {
        if (BranchScope.current().isPresent() && told.add(method)) {
            LOG.warn(
                    "A method changes a cache before the global transaction is decided. Other callers"
                            + " can cache the old value again until then, and a cached value stays after an abort."
                            + " Change the cache in a @TransactionalEventListener instead, method={}",
                    method.getDeclaringClass().getName() + "." + method.getName());
        }
    }
}
