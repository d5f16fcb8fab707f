package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/**
 * Adds the interceptor to every {@code RestTemplate}, {@code RestClient} and {@code RestClient.Builder} bean, however it
 * was created. Runs before other post-processors can put a proxy around the bean.
 */
@SuppressWarnings("removal") // Applications still use RestTemplate.
public final class RestClientBeanPostProcessor
        implements BeanPostProcessor, SmartInitializingSingleton, PriorityOrdered {

    private final Supplier<BranchPropagationInterceptor> interceptor;
    private final List<Runnable> restorers = new ArrayList<>();
    private boolean started;

    /** The supplier is called when the first client bean is created. */
    public RestClientBeanPostProcessor(Supplier<BranchPropagationInterceptor> interceptor) {
        this.interceptor = interceptor;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (AopUtils.isAopProxy(bean)) {
            // A scoped proxy cannot be used yet, and its target is post-processed when it is created.
            return bean;
        }
        if (bean instanceof RestTemplate template) {
            return instrument(template);
        } else if (bean instanceof RestClient.Builder builder) {
            RestClients.customize(builder, interceptor.get());
            return WatchedRestClient.decorate(builder);
        } else if (bean instanceof RestClient
                && WatchedRestClient.decorate(bean) instanceof RestClient client
                && WatchedRestClient.isDecorated(client)) {
            // Any other client is a mock or a decorator, which would lose its type and behavior if it were rebuilt.
            return RestClients.instrument(client, interceptor.get());
        }
        return bean;
    }

    private Object instrument(RestTemplate template) {
        if (TemplatePlacement.appliesTo(template)) {
            TemplatePlacement placement = new TemplatePlacement(template, interceptor.get());
            remember(placement::restore);
            return placement.install();
        }
        RestClients.instrument(template, interceptor.get());
        remember(() -> RestClients.instrument(template, interceptor.get()));
        return template;
    }

    private synchronized void remember(Runnable restorer) {
        if (!started) {
            restorers.add(restorer);
        }
    }

    /** Restores the interceptor where another bean replaced it with {@code setInterceptors} during startup. */
    @Override
    public void afterSingletonsInstantiated() {
        List<Runnable> pending;
        synchronized (this) {
            started = true;
            pending = List.copyOf(restorers);
            restorers.clear();
        }
        pending.forEach(Runnable::run);
    }

    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE;
    }
}
