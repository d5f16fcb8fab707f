package dev.concordat.outbox.internal.capture;

import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Replaces each template bean of one type with a proxy. Outside global transactions the proxy only delegates. */
public abstract class TemplatePostProcessor<T> implements BeanPostProcessor, SmartInitializingSingleton {

    private final Class<T> type;
    private final ListableBeanFactory beans;

    /** Creates a post-processor for the beans of a type. */
    protected TemplatePostProcessor(Class<T> type, ListableBeanFactory beans) {
        this.type = type;
        this.beans = beans;
    }

    /** Registers the template's channel, and returns the interceptor for its calls. */
    protected abstract MethodInterceptor capture(T template, String name);

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!type.isInstance(bean)) {
            return bean;
        }
        ProxyFactory proxy = new ProxyFactory(bean);
        proxy.setProxyTargetClass(true);
        proxy.addAdvice(capture(type.cast(bean), name));
        return proxy.getProxy(bean.getClass().getClassLoader());
    }

    /** Creates lazy templates too, because stored messages may be waiting for their channels. */
    @Override
    public void afterSingletonsInstantiated() {
        beans.getBeansOfType(type, false, true);
    }
}
