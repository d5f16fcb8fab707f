package dev.concordat.participant.internal.feature.cache;

import dev.concordat.participant.internal.support.FinalBeans;
import dev.concordat.participant.internal.support.TransparentProxy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.ReflectionUtils;

/** Gives {@code Cache} beans, and the caches of {@code CacheManager} beans, the advice {@link DirectCacheCalls}. */
public final class CacheBeans implements BeanPostProcessor {

    private static final String TRANSACTION_AWARE =
            "org.springframework.cache.transaction.TransactionAwareCacheDecorator";

    private final FinalBeans finalBeans;
    private final PendingEvictions pending = new PendingEvictions();

    public CacheBeans(FinalBeans finalBeans) {
        this.finalBeans = finalBeans;
    }

    PendingEvictions pending() {
        return pending;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof CacheManager || bean instanceof Cache)
                || bean instanceof ScopedObject
                || (bean instanceof Cache advised && findAdvice(advised).isPresent())) {
            return bean;
        }
        // The final methods of Spring's managers only return settings.
        boolean extensible = CacheProxies.hasFinalMethodsOnlyIn(
                bean.getClass(), bean instanceof Cache ? CacheProxies.SPRING_CACHES : "org.springframework.");
        if (!extensible) {
            return finalBeans.advise(
                    bean,
                    name,
                    bean instanceof Cache cache ? new DirectCacheCalls(cache, pending) : new ManagerAdvice(),
                    "an eviction would not be repeated after a global commit, and an old value could stay cached");
        }
        return bean instanceof Cache cache
                ? advise(cache)
                : TransparentProxy.ofClass(bean, new ManagerAdvice(), undeclared -> {});
    }

    private Cache advise(Cache cache) {
        return findAdvice(cache).isPresent() ? cache : CacheProxies.create(cache, new DirectCacheCalls(cache, pending));
    }

    /** Returns the cache behind one of these proxies, or else the argument. */
    static Cache unwrap(Cache cache) {
        return findAdvice(cache).map(DirectCacheCalls::target).orElse(cache);
    }

    private static Optional<DirectCacheCalls> findAdvice(Cache cache) {
        return cache instanceof Advised advised
                ? Stream.of(advised.getAdvisors())
                        .map(Advisor::getAdvice)
                        .filter(DirectCacheCalls.class::isInstance)
                        .map(DirectCacheCalls.class::cast)
                        .findFirst()
                : Optional.empty();
    }

    private record Proxied(Cache target, Cache proxy) {}

    private final class ManagerAdvice implements MethodInterceptor {

        /** By the requested name and the cache's own, which differ if the manager adds a tenant's prefix. */
        private final Map<List<String>, Proxied> proxies = new ConcurrentReferenceHashMap<>();

        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            Object result = call.proceed();
            if (!(result instanceof Cache cache)
                    || !call.getMethod().getName().equals("getCache")
                    || call.getArguments().length != 1
                    || !(call.getArguments()[0] instanceof String name)) {
                return result;
            }
            List<String> names = Arrays.asList(name, cache.getName());
            Proxied known = proxies.get(names);
            if (known == null || !undecorated(known.target()).equals(undecorated(cache))) {
                known = new Proxied(cache, advise(cache));
                proxies.put(names, known);
            }
            return call.getMethod().getReturnType().isInstance(known.proxy()) ? known.proxy() : cache;
        }

        /** {@code TransactionAwareCacheManagerProxy} creates a decorator for each call. Its library is optional. */
        private static Object undecorated(Cache cache) {
            return cache.getClass().getName().equals(TRANSACTION_AWARE)
                    ? Objects.requireNonNull(ReflectionUtils.invokeMethod(
                            ClassUtils.getMethod(cache.getClass(), "getTargetCache"), cache))
                    : cache;
        }
    }
}
