package dev.concordat.participant.internal.feature.cache;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.PrepareMode;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Objects;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Applies the {@link CacheGuard} to JCache's annotations. Their operations cannot be copied, so a second source with guarded
 * resolvers creates them again. Their support is optional, so this calls its public methods by reflection.
 */
final class GuardedJCacheOperations implements MethodInterceptor {

    private static final String PACKAGE = "org.springframework.cache.jcache.interceptor.";
    private static final String SOURCE = "cacheOperationSource";
    private static final ClassLoader LOADER = GuardedJCacheOperations.class.getClassLoader();

    private final CacheGuard guard;
    private final SingletonSupplier<Object> guardedSource;
    private final Method resolverOfOperation = ClassUtils.getMethod(type("JCacheOperation"), "getCacheResolver");

    private GuardedJCacheOperations(ListableBeanFactory beans, CacheGuard guard, Object source) {
        this.guard = guard;
        this.guardedSource = SingletonSupplier.of(() -> guardedCopy(beans, source));
    }

    /** Wraps the source of each interceptor that is a bean. */
    static void install(ListableBeanFactory beans, CacheGuard guard) {
        if (!ClassUtils.isPresent("javax.cache.Cache", LOADER)
                || !ClassUtils.isPresent(PACKAGE + "JCacheAspectSupport", LOADER)) {
            return;
        }
        for (Object interceptor :
                beans.getBeansOfType(type("JCacheAspectSupport"), false, false).values()) {
            BeanWrapper properties = new BeanWrapperImpl(interceptor);
            Object source = Objects.requireNonNull(properties.getPropertyValue(SOURCE));
            ProxyFactory proxy = new ProxyFactory(source);
            proxy.addAdvice(new GuardedJCacheOperations(
                    beans, guard, Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(source), source)));
            properties.setPropertyValue(SOURCE, proxy.getProxy());
        }
    }

    private static Class<?> type(String name) {
        return ClassUtils.resolveClassName(PACKAGE + name, LOADER);
    }

    /** Returns the source itself if it is not Spring's. */
    private Object guardedCopy(ListableBeanFactory beans, Object source) {
        if (source.getClass() != type("DefaultJCacheOperationSource")) {
            return source;
        }
        BeanWrapper original = new BeanWrapperImpl(source);
        Object copy = BeanUtils.instantiateClass(source.getClass());
        ((BeanFactoryAware) copy).setBeanFactory(beans);
        BeanWrapper properties = new BeanWrapperImpl(copy);
        properties.setPropertyValue("keyGenerator", original.getPropertyValue("keyGenerator"));
        for (String name : new String[] {"cacheResolver", "exceptionCacheResolver"}) {
            // The source sets a default resolver when it creates the first operation that needs one.
            Supplier<CacheResolver> resolver = SingletonSupplier.of(
                    () -> (CacheResolver) new BeanWrapperImpl(source).getPropertyValue(name))::obtain;
            properties.setPropertyValue(name, new GuardedResolver(resolver, guard));
        }
        return copy;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object operation = call.proceed();
        if (operation == null || !call.getMethod().getName().equals("getCacheOperation") || !guard.applies()) {
            return operation;
        }
        Object guarded = Objects.requireNonNull(
                ReflectionUtils.invokeMethod(call.getMethod(), guardedSource.obtain(), call.getArguments()));
        if (ReflectionUtils.invokeMethod(resolverOfOperation, guarded) instanceof GuardedResolver) {
            return guarded;
        }
        // The caches of a cacheResolverFactory cannot be guarded, so a conversation does not use their results.
        return is(operation, "CacheResultOperation") && isInConversation() ? null : operation;
    }

    private static boolean isInConversation() {
        return BranchScope.current()
                .filter(scope ->
                        scope.prepareMode() == PrepareMode.ON_REQUEST || GuardedCache.maySeeUndecidedWrites(scope))
                .isPresent();
    }

    private static boolean is(Object operation, String kind) {
        return operation.getClass().getSimpleName().equals(kind);
    }

    private record GuardedResolver(Supplier<CacheResolver> delegate, CacheGuard guard) implements CacheResolver {

        @Override
        public Collection<? extends Cache> resolveCaches(CacheOperationInvocationContext<?> context) {
            return guard.guard(delegate.get().resolveCaches(context), is(context.getOperation(), "CachePutOperation"));
        }
    }
}
