package dev.concordat.participant.internal.threads;

import dev.concordat.participant.internal.context.Handover;
import io.micrometer.context.ContextRegistry;
import java.util.UUID;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import reactor.core.publisher.Hooks;

/** In strict mode, propagates to Reactor's threads that the subscribing task has no transaction context. */
public final class ContextlessPipelines implements BeanFactoryPostProcessor, DisposableBean {

    static final String KEY = "concordat.contextless";

    /** Reactor's hooks are global, so each application context has its own name. */
    private final String hook = KEY + "." + UUID.randomUUID();

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        ContextRegistry.getInstance().registerThreadLocalAccessor(KEY, Handover.PROPAGATED_LOSS);
        Hooks.onLastOperator(hook, Subscriptions::markIfContextless);
    }

    @Override
    public void destroy() {
        Hooks.resetOnLastOperator(hook);
    }
}
