package dev.concordat.participant.internal.adapter.jdkhttp;

import dev.concordat.participant.internal.transaction.outgoing.CheckingProxySelector;
import java.net.ProxySelector;
import java.util.ArrayDeque;
import java.util.Deque;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;

/**
 * Keeps the {@link CheckingProxySelector} installed while the context is open. Most clients keep the selector with which they
 * were built, so it is installed before Spring initializes the application's configuration classes. Thread-safe.
 */
public final class ProxySelectorInstaller
        implements BeanDefinitionRegistryPostProcessor, BeanPostProcessor, SmartInitializingSingleton, DisposableBean {

    private final Deque<CheckingProxySelector> installed = new ArrayDeque<>();
    private volatile boolean started;

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        install();
    }

    /** A bean may set the application's own selector, which is then wrapped too. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!started) {
            install();
        }
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        started = true;
    }

    private synchronized void install() {
        if (!installed.contains(ProxySelector.getDefault())) {
            installed.push(CheckingProxySelector.install());
        }
    }

    @Override
    public synchronized void destroy() {
        installed.forEach(CheckingProxySelector::release);
        installed.clear();
    }
}
