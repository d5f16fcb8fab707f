package dev.concordat.participant.internal.adapter.reactor;

import dev.concordat.participant.internal.adapter.contextpropagation.ContextPropagation;
import dev.concordat.participant.internal.detection.ReactorCaller;
import dev.concordat.participant.internal.transaction.context.Handover;
import java.util.UUID;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import reactor.core.scheduler.Schedulers;

/**
 * The hooks in pipelines outside a transaction. They propagate to Reactor's threads that the subscribing task has no
 * transaction context, and see a transaction that subscribes later.
 */
public final class ContextlessPipelines implements BeanFactoryPostProcessor, DisposableBean {

    static final String KEY = "concordat.contextless";

    /** Reactor's hooks are global, so each application context has its own name. */
    private final String hook = KEY + "." + UUID.randomUUID();

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        ContextPropagation.register(KEY, Handover.PROPAGATED_LOSS);
        WatchedOperators.install(hook, false);
        Schedulers.onScheduleHook(hook, ContextlessPipelines::markIfContextless);
    }

    /** Marks a task that is scheduled without a pipeline. The first two conditions spare most operators the stack walks. */
    private static Runnable markIfContextless(Runnable task) {
        boolean lost = Handover.PROPAGATED_LOSS.get() == null
                && !Schedulers.isInNonBlockingThread()
                && Handover.lacksContext(true)
                && ReactorCaller.find(Subscriptions.HOOKS).kind() == ReactorCaller.Kind.APPLICATION;
        return lost ? Handover.capture().wrap(task) : task;
    }

    @Override
    public void destroy() {
        WatchedOperators.uninstall(hook);
        Schedulers.resetOnScheduleHook(hook);
    }
}
