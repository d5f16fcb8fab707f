package dev.concordat.participant.internal.feature.listeners;

import dev.concordat.participant.internal.transaction.context.RegisteredThreadLocals;
import java.lang.reflect.Method;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationListenerMethodAdapter;
import org.springframework.context.event.EventListenerFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationAwareOrderComparator;
import org.springframework.transaction.event.TransactionalApplicationListenerMethodAdapter;
import org.springframework.transaction.event.TransactionalEventListener;

/**
 * Creates a {@link ListenerAdapter} for each {@code @TransactionalEventListener} method. The factory that would have been
 * used is called first, so that it validates the method, and an adapter of the application's own is kept.
 */
public final class ListenerFactory implements EventListenerFactory, Ordered {

    /** Directly before Spring's factory for these methods. */
    private static final int ORDER = 49;

    private final ListableBeanFactory beans;
    private final RegisteredThreadLocals threadLocals;

    public ListenerFactory(ListableBeanFactory beans, RegisteredThreadLocals threadLocals) {
        this.beans = beans;
        this.threadLocals = threadLocals;
    }

    @Override
    public int getOrder() {
        return ORDER;
    }

    @Override
    public boolean supportsMethod(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, TransactionalEventListener.class);
    }

    @Override
    public ApplicationListener<?> createApplicationListener(String beanName, Class<?> type, Method method) {
        return beans.getBeansOfType(EventListenerFactory.class, false, false).values().stream()
                .filter(factory -> !(factory instanceof ListenerFactory) && factory.supportsMethod(method))
                .min(AnnotationAwareOrderComparator.INSTANCE)
                .<ApplicationListener<?>>map(factory -> factory.createApplicationListener(beanName, type, method))
                .filter(listener -> !isSpringsOwn(listener.getClass()))
                .orElseGet(() -> new ListenerAdapter(beanName, type, method, threadLocals));
    }

    /** An application without a transaction manager has only the factory of plain listeners. */
    private static boolean isSpringsOwn(Class<?> adapter) {
        return adapter == TransactionalApplicationListenerMethodAdapter.class
                || adapter == ApplicationListenerMethodAdapter.class;
    }
}
