package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.support.Recommended;
import dev.concordat.participant.internal.support.WarnOnce;
import java.lang.reflect.Method;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.transaction.IllegalTransactionStateException;

/**
 * Logs one warning for each {@code @CacheEvict} or {@code @CachePut} method that is called in a global transaction, or
 * rejects the call in strict mode.
 * Spring changes the cache when the method returns, at which point the branch is prepared but not decided. Both are safe if
 * {@link TransactionRules#evictsCachesAfterOutcome}, and in a consistent read, which has no decision and skips puts.
 * Thread-safe.
 */
public final class EarlyCacheChanges extends StaticMethodMatcherPointcut implements MethodBeforeAdvice {

    private static final Logger LOG = LoggerFactory.getLogger(EarlyCacheChanges.class);

    /** A separate instance, because Spring's bean is still being created while pointcuts are matched. */
    private final CacheOperationSource operations = new AnnotationCacheOperationSource();

    private final WarnOnce logged = new WarnOnce();

    @Override
    public boolean matches(Method method, Class<?> type) {
        Collection<CacheOperation> found = operations.getCacheOperations(method, type);
        return found != null && found.stream().anyMatch(operation -> !(operation instanceof CacheableOperation));
    }

    @Override
    public void before(Method method, @Nullable Object[] arguments, @Nullable Object target) {
        BranchScope scope = BranchScope.current()
                .filter(current -> !current.rules().evictsCachesAfterOutcome()
                        && current.snapshot().isEmpty())
                .orElse(null);
        String name = method.getDeclaringClass().getName() + "." + method.getName();
        if (scope != null && scope.policy().strict()) {
            throw new IllegalTransactionStateException("concordat.strict=true rejects " + name
                    + ", because it would change a cache before the global transaction is decided. Set "
                    + Recommended.SINGLE_TRANSACTION + " at the initiator, change the cache in a"
                    + " @TransactionalEventListener, or call it from " + OptOut.METHOD);
        }
        if (scope != null && logged.tryAcquire(method)) {
            LOG.warn(
                    "A method changes a cache before the global transaction is decided. Other callers"
                            + " can cache the old value again until then, and a cached value stays after an abort."
                            + " Set " + Recommended.SINGLE_TRANSACTION + " at the initiator, or change the cache in a"
                            + " @TransactionalEventListener."
                            + " Strict mode rejects this, method={}",
                    name);
        }
    }
}
