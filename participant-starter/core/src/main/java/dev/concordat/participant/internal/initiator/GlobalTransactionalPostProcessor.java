package dev.concordat.participant.internal.initiator;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.aopalliance.aop.Advice;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.SpringProxy;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.util.ClassUtils;

/**
 * Ensures that every annotated bean has the advisor directly outside its local transaction, however its proxy was
 * created. This post-processor is unordered, so that it runs after all of Spring's.
 */
public final class GlobalTransactionalPostProcessor
        implements SmartInstantiationAwareBeanPostProcessor, BeanClassLoaderAware {

    private final Supplier<GlobalTransactionalAdvisor> advisor;
    private final Set<Object> early = ConcurrentHashMap.newKeySet();
    private final Annotations annotations = new Annotations();
    private @Nullable ClassLoader loader = ClassUtils.getDefaultClassLoader();

    /** Takes a supplier, because post-processors are created before all other beans. */
    public GlobalTransactionalPostProcessor(Supplier<GlobalTransactionalAdvisor> advisor) {
        this.advisor = advisor;
    }

    @Override
    public void setBeanClassLoader(ClassLoader classLoader) {
        this.loader = classLoader;
    }

    /** A bean in a circular reference is injected before it is initialized, and must be the same object afterwards. */
    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        Object exposed = advised(bean, name);
        early.add(name);
        return exposed;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return early.remove(name) ? bean : advised(bean, name);
    }

    private Object advised(Object bean, String name) {
        if (bean instanceof AopInfrastructureBean || bean instanceof Advice || bean instanceof Advisor) {
            return bean;
        }
        Class<?> type = AopUtils.getTargetClass(bean);
        if (!annotations.areOn(type) || !AopUtils.canApply(advisor.get(), type)) {
            return bean;
        }
        annotations.check(ClassUtils.getUserClass(type));
        if (bean instanceof Advised proxy) {
            place(proxy, name);
            return bean;
        }
        if (bean instanceof SpringProxy) {
            throw new IllegalStateException(
                    "Bean '" + name + "' is @GlobalTransactional but has an opaque proxy, to which the"
                            + " interceptor cannot be added. Do not set 'opaque' on the proxy");
        }
        return proxy(bean);
    }

    private void place(Advised proxy, String name) {
        int ours = indexOf(proxy, GlobalTransactionalInterceptor.class);
        int local = indexOf(proxy, TransactionInterceptor.class);
        if (ours >= 0 && (local < 0 || ours == local - 1)) {
            return;
        }
        if (proxy.isFrozen()) {
            throw new IllegalStateException(
                    "Bean '" + name + "' is @GlobalTransactional but has a frozen proxy, so the interceptor cannot be"
                            + " added around the local transaction. Do not set 'frozen' on the proxy");
        }
        if (ours >= 0) {
            proxy.removeAdvisor(ours);
            local = indexOf(proxy, TransactionInterceptor.class);
        }
        if (local >= 0) {
            proxy.addAdvisor(local, advisor.get());
        } else {
            proxy.addAdvisor(advisor.get());
        }
    }

    private static int indexOf(Advised proxy, Class<? extends Advice> wanted) {
        Advisor[] advisors = proxy.getAdvisors();
        for (int i = 0; i < advisors.length; i++) {
            if (wanted.isInstance(advisors[i].getAdvice())) {
                return i;
            }
        }
        return -1;
    }

    /** Creates the proxy if no auto-proxy creator has, as in an application without Boot's AOP auto-configuration. */
    private Object proxy(Object bean) {
        ProxyFactory factory = new ProxyFactory(bean);
        factory.setProxyTargetClass(true);
        factory.addAdvisor(advisor.get());
        return factory.getProxy(loader);
    }
}
