package dev.concordat.participant.internal.adapter.dynamicdatasource;

import com.baomidou.dynamic.datasource.annotation.DsTxEventListener;
import com.baomidou.dynamic.datasource.tx.DsTxEventListenerFactory;
import com.baomidou.dynamic.datasource.tx.DsTxListenerMethodAdapter;
import java.lang.reflect.Method;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.EventListenerFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.event.TransactionPhase;

/** Creates the listeners of {@code @DsTxEventListener} methods in place of the library's factory, so that they follow the global outcome. */
public final class DsTxListenerFactory implements EventListenerFactory, Ordered {

    /** Directly before the library's factory. */
    private static final int ORDER = 99;

    private final ListableBeanFactory beans;

    public DsTxListenerFactory(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public int getOrder() {
        return ORDER;
    }

    /** A factory of the application's own is kept. */
    @Override
    public boolean supportsMethod(Method method) {
        DsTxEventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, DsTxEventListener.class);
        return listener != null
                && listener.phase() != TransactionPhase.BEFORE_COMMIT
                && beans.getBeansOfType(EventListenerFactory.class, false, false).values().stream()
                        .anyMatch(factory -> factory.getClass() == DsTxEventListenerFactory.class);
    }

    @Override
    public ApplicationListener<?> createApplicationListener(String beanName, Class<?> type, Method method) {
        return new DsTxListenerMethodAdapter(beanName, type, method) {
            @Override
            public void onApplicationEvent(ApplicationEvent event) {
                super.onApplicationEvent(event);
                DsTxSynchronizations.deferAtCompletion();
            }
        };
    }
}
