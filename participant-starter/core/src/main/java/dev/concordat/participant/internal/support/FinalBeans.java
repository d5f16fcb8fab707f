package dev.concordat.participant.internal.support;

import java.lang.reflect.Proxy;
import java.util.Set;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Adds advice to beans whose class cannot be extended, or stops the start if that is impossible. */
public final class FinalBeans {

    private final ConfigurableListableBeanFactory beans;
    private final Set<String> excluded;

    /** Creates an instance that leaves the {@code excluded} beans unchanged. */
    public FinalBeans(ConfigurableListableBeanFactory beans, Set<String> excluded) {
        this.beans = beans;
        this.excluded = Set.copyOf(excluded);
    }

    /**
     * Returns a proxy of the bean's interfaces.
     *
     * @param harm what goes wrong without the advice, for the message
     * @throws IllegalStateException if the bean is declared with its class, by which it may be injected
     */
    public Object advise(Object bean, String name, MethodInterceptor advice, String harm) {
        if (excluded.contains(name)) {
            return bean;
        }
        if (!Proxy.isProxyClass(bean.getClass()) && !isDeclaredAsInterface(name)) {
            throw new IllegalStateException("The bean '" + name + "' cannot be proxied, because "
                    + bean.getClass().getName() + " is final or has a final method, so " + harm
                    + ". Give its @Bean method an interface as the return type, or accept this by adding '" + name
                    + "' to concordat.excluded-beans.");
        }
        return TransparentProxy.ofInterfaces(bean, advice, undeclared -> {});
    }

    private boolean isDeclaredAsInterface(String name) {
        return beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name)
                        .getResolvableType()
                        .toClass()
                        .isInterface();
    }
}
