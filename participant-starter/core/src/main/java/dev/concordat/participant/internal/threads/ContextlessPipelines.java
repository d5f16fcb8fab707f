package dev.concordat.participant.internal.threads;

import dev.concordat.participant.internal.context.Handover;
import io.micrometer.context.ContextRegistry;
import java.util.UUID;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import reactor.core.publisher.Hooks;

/**
 * Strict mode's hooks in pipelines outside a transaction. They propagate to Reactor's threads that the subscribing task has no
 * transaction context, and see a transaction that subscribes later.
 */
public final class ContextlessPipelines implements BeanFactoryPostProcessor, DisposableBean {

    static final String KEY = "concordat.contextless";

    /** Reactor's hooks are global, so each application context has its own name. */
    private final String hook = KEY + "." + UUID.randomUUID();

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        ContextRegistry.getInstance().registerThreadLocalAccessor(KEY, Handover.PROPAGATED_LOSS);
        Hooks.onLastOperator(hook, Subscriptions::markIfContextless);
        Hooks.onEachOperator(hook, DirectSubscriptions::decorateOutsideScope);
    }

    @Override
    public void destroy() {
        Hooks.resetOnLastOperator(hook);
        Hooks.resetOnEachOperator(hook);
    }
}
