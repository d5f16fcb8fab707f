package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.util.Objects;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Does for JCache's annotations what {@link SnapshotCacheOperations} does for Spring's. Their support is optional, so it uses reflection. */
public final class SnapshotJCacheOperations {

    private static final String INTERCEPTOR = "org.springframework.cache.jcache.interceptor.JCacheAspectSupport";
    private static final String SOURCE = "cacheOperationSource";

    private SnapshotJCacheOperations() {}

    /** Wraps the source of each interceptor that is a bean. */
    public static void install(ListableBeanFactory beans) {
        ClassLoader loader = SnapshotJCacheOperations.class.getClassLoader();
        if (!ClassUtils.isPresent(INTERCEPTOR, loader) || !ClassUtils.isPresent("javax.cache.Cache", loader)) {
            return;
        }
        for (Object interceptor : beans.getBeansOfType(ClassUtils.resolveClassName(INTERCEPTOR, loader), false, false)
                .values()) {
            BeanWrapper properties = new BeanWrapperImpl(interceptor);
            ProxyFactory source = new ProxyFactory(Objects.requireNonNull(properties.getPropertyValue(SOURCE)));
            source.addAdvice((MethodInterceptor) call -> {
                Object operation = call.proceed();
                boolean bypassed = operation != null
                        && call.getMethod().getName().equals("getCacheOperation")
                        && !operation.getClass().getSimpleName().startsWith("CacheRemove")
                        && SnapshotGuard.currentRead().isPresent();
                return bypassed ? null : operation;
            });
            properties.setPropertyValue(SOURCE, source.getProxy());
        }
    }
}
