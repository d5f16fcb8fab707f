package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.OptOut;
import java.lang.reflect.Method;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.transaction.IllegalTransactionStateException;

/**
 * Rejects the call of a {@code @CacheEvict} or {@code @CachePut} method in a global transaction.
 * Spring changes the cache when the method returns, at which point the branch is prepared but not decided. Both are safe if
 * {@link TransactionRules#evictsCachesAfterOutcome}, and in a consistent read, which has no decision and skips puts.
 * Thread-safe.
 */
public final class EarlyCacheChanges extends StaticMethodMatcherPointcut implements MethodBeforeAdvice {

    /** A separate instance, because Spring's bean is still being created while pointcuts are matched. */
    private final CacheOperationSource operations = new AnnotationCacheOperationSource();

    @Override
    public boolean matches(Method method, Class<?> type) {
        Collection<CacheOperation> found = operations.getCacheOperations(method, type);
        return found != null && found.stream().anyMatch(operation -> !(operation instanceof CacheableOperation));
    }

    @Override
    public void before(Method method, @Nullable Object[] arguments, @Nullable Object target) {
        boolean early = BranchScope.current()
                .filter(current -> !current.rules().evictsCachesAfterOutcome()
                        && current.snapshot().isEmpty())
                .isPresent();
        if (early) {
            throw new IllegalTransactionStateException(
                    "Rejected the call of " + method.getDeclaringClass().getName() + "." + method.getName()
                            + ", because it would change a cache before the global transaction is decided, as in a saga."
                            + " Change the cache in a"
                            + " @TransactionalEventListener, or call it from " + OptOut.METHOD);
        }
    }
}
