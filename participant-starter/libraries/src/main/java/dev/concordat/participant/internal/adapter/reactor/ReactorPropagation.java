package dev.concordat.participant.internal.adapter.reactor;

import java.util.HashSet;
import java.util.Set;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import reactor.core.publisher.Hooks;

/**
 * Turns on Reactor's automatic context propagation while an application context is open. Reactor's hooks are global, so
 * the last context to close removes them. It is a post-processor so that it runs before any bean creates a pipeline.
 */
public final class ReactorPropagation implements BeanFactoryPostProcessor, DisposableBean {

    private static final String HOOK = "concordat";
    private static final Set<ReactorPropagation> OPEN = new HashSet<>();

    /** The instance that found the propagation off, as opposed to enabled by the application. */
    private static final Set<ReactorPropagation> ENABLED_BY = new HashSet<>();

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        synchronized (OPEN) {
            OPEN.add(this);
            WatchedOperators.install(HOOK, true);
            if (!Hooks.isAutomaticContextPropagationEnabled()) {
                ENABLED_BY.add(this);
                Hooks.enableAutomaticContextPropagation();
            }
        }
    }

    @Override
    public void destroy() {
        synchronized (OPEN) {
            if (OPEN.remove(this) && OPEN.isEmpty()) {
                WatchedOperators.uninstall(HOOK);
                if (!ENABLED_BY.isEmpty()) {
                    ENABLED_BY.clear();
                    Hooks.disableAutomaticContextPropagation();
                }
            }
        }
    }
}
