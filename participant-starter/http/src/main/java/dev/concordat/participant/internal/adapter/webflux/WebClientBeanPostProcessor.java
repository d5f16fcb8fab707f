package dev.concordat.participant.internal.adapter.webflux;

import dev.concordat.participant.propagation.BranchPropagationFilter;
import java.util.function.Supplier;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.web.reactive.function.client.WebClient;

/**
 * Adds the filter to every {@code WebClient} and {@code WebClient.Builder} bean, however it was created. Mocks and
 * decorators are left unchanged, and so are scoped proxies, whose targets are post-processed when they are created.
 */
public final class WebClientBeanPostProcessor implements BeanPostProcessor, PriorityOrdered {

    private static final String SPRING_IMPLEMENTATION =
            "org.springframework.web.reactive.function.client.DefaultWebClient";

    private final Supplier<BranchPropagationFilter> filter;

    public WebClientBeanPostProcessor(Supplier<BranchPropagationFilter> filter) {
        this.filter = filter;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (AopUtils.isAopProxy(bean) || !bean.getClass().getName().startsWith(SPRING_IMPLEMENTATION)) {
            return bean;
        }
        if (bean instanceof WebClient.Builder builder) {
            filter.get().customize(builder);
        }
        return WatchedWebClient.decorate(
                bean instanceof WebClient client ? filter.get().instrument(client) : bean,
                filter.get().opener());
    }

    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE;
    }
}
