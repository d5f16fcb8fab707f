package dev.concordat.participant.internal.annotation;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.aopalliance.aop.Advice;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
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
    private final Set<Object> earlyReferences = ConcurrentHashMap.newKeySet();
    private final AnnotationValidator validator = new AnnotationValidator();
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
        Object exposed = advise(bean, name);
        earlyReferences.add(name);
        return exposed;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return earlyReferences.remove(name) ? bean : advise(bean, name);
    }

    private Object advise(Object bean, String name) {
        if (bean instanceof AopInfrastructureBean || bean instanceof Advice || bean instanceof Advisor) {
            return bean;
        }
        Class<?> type = AopUtils.getTargetClass(bean);
        if (!validator.isCandidate(type) || !AopUtils.canApply(advisor.get(), type)) {
            return bean;
        }
        validator.check(ClassUtils.getUserClass(type));
        if (bean instanceof Advised proxy) {
            placeAdvisor(proxy, name);
            adviseResumeMethods(proxy, type);
            return bean;
        }
        if (bean instanceof SpringProxy) {
            throw new IllegalStateException(
                    "Bean '" + name + "' is @GlobalTransactional but has an opaque proxy, to which the"
                            + " interceptor cannot be added. Do not set 'opaque' on the proxy");
        }
        return proxy(bean);
    }

    private void placeAdvisor(Advised proxy, String name) {
        int globalIndex = indexOf(proxy, GlobalTransactionalInterceptor.class);
        int localIndex = indexOf(proxy, TransactionInterceptor.class);
        if (globalIndex >= 0 && (localIndex < 0 || globalIndex == localIndex - 1)) {
            return;
        }
        if (proxy.isFrozen()) {
            throw new IllegalStateException(
                    "Bean '" + name + "' is @GlobalTransactional but has a frozen proxy, so the interceptor cannot be"
                            + " added around the local transaction. Do not set 'frozen' on the proxy");
        }
        if (globalIndex >= 0) {
            proxy.removeAdvisor(globalIndex);
            localIndex = indexOf(proxy, TransactionInterceptor.class);
        }
        if (localIndex >= 0) {
            proxy.addAdvisor(localIndex, advisor.get());
        } else {
            proxy.addAdvisor(advisor.get());
        }
    }

    private void adviseResumeMethods(Advised proxy, Class<?> type) {
        Pointcut methods = advisor.get().resumeMethods();
        if (!proxy.isFrozen() && AopUtils.canApply(methods, type)) {
            ResumeAdvice.addTo(proxy, methods);
        }
    }

    public static int indexOf(Advised proxy, Class<? extends Advice> adviceType) {
        Advisor[] advisors = proxy.getAdvisors();
        for (int i = 0; i < advisors.length; i++) {
            if (adviceType.isInstance(advisors[i].getAdvice())) {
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
        adviseResumeMethods(factory, bean.getClass());
        return factory.getProxy(loader);
    }
}
