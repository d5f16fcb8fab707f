package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.internal.spring.annotation.GlobalTransactionalPostProcessor;
import dev.concordat.participant.tcc.TccBranch;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.SpringProxy;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Intercepts {@link TccBranch} methods directly outside their local transaction. It is unordered and registered after the
 * post-processor of {@code @GlobalTransactional}, so a global transaction on the same method begins first.
 */
public final class TccPostProcessor implements SmartInstantiationAwareBeanPostProcessor {

    private final TccMethods methods;
    private final Supplier<TccRuntime> runtime;
    private final Set<String> earlyReferences = ConcurrentHashMap.newKeySet();

    /** Takes a supplier, because post-processors are created before all other beans. */
    public TccPostProcessor(TccMethods methods, Supplier<TccRuntime> runtime) {
        this.methods = methods;
        this.runtime = runtime;
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        earlyReferences.add(name);
        return addAdvice(bean, name);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return earlyReferences.remove(name) ? bean : addAdvice(bean, name);
    }

    private Object addAdvice(Object bean, String name) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        Map<Method, TccMethod> found = methods.register(name, type);
        if (found.isEmpty()) {
            return bean;
        }
        Advisor advisor = advisor(found, type);
        if (!(bean instanceof SpringProxy)) {
            ProxyFactory factory = new ProxyFactory(bean);
            factory.setProxyTargetClass(true);
            factory.addAdvisor(advisor);
            return factory.getProxy(type.getClassLoader());
        }
        if (!(bean instanceof Advised proxy) || proxy.isFrozen()) {
            throw found.values()
                    .iterator()
                    .next()
                    .invalid(
                            "is in a bean whose proxy cannot be changed",
                            "Set neither 'opaque' nor 'frozen' on the proxy.");
        }
        int local = GlobalTransactionalPostProcessor.indexOf(proxy, TransactionInterceptor.class);
        proxy.addAdvisor(local < 0 ? proxy.getAdvisorCount() : local, advisor);
        return bean;
    }

    private Advisor advisor(Map<Method, TccMethod> found, Class<?> type) {
        Map<Method, Optional<TccMethod>> invoked = new ConcurrentHashMap<>();
        Function<Method, Optional<TccMethod>> lookup = method -> invoked.computeIfAbsent(
                method, called -> Optional.ofNullable(found.get(AopUtils.getMostSpecificMethod(called, type))));
        MethodInterceptor interceptor =
                call -> runtime.get().invoke(lookup.apply(call.getMethod()).orElseThrow(), call);
        return new DefaultPointcutAdvisor(
                new StaticMethodMatcherPointcut() {
                    @Override
                    public boolean matches(Method method, Class<?> targetClass) {
                        return lookup.apply(method).isPresent();
                    }
                },
                interceptor);
    }
}
