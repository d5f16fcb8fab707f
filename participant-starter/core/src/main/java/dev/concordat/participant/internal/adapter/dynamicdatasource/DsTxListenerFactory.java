package dev.concordat.participant.internal.adapter.dynamicdatasource;

import com.baomidou.dynamic.datasource.annotation.DsTxEventListener;
import com.baomidou.dynamic.datasource.tx.DsTxEventListenerFactory;
import com.baomidou.dynamic.datasource.tx.DsTxListenerMethodAdapter;
import dev.concordat.participant.internal.support.Recommended;
import java.lang.reflect.Method;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.EventListenerFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.util.ClassUtils;

/** Creates the listeners of {@code @DsTxEventListener} methods in place of the library's factory, so that they follow the global outcome. */
public final class DsTxListenerFactory implements EventListenerFactory, Ordered {

    private static final Logger LOG = LoggerFactory.getLogger(DsTxListenerFactory.class);

    /** Directly before the library's factory. */
    private static final int ORDER = 99;

    private final ListableBeanFactory beans;
    private final boolean singleTransaction;

    public DsTxListenerFactory(ListableBeanFactory beans, boolean singleTransaction) {
        this.beans = beans;
        this.singleTransaction = singleTransaction;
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
        if (!singleTransaction) {
            LOG.warn(
                    "A @DsTxEventListener runs when its local transaction ends, even if the global one aborts later."
                            + " Set " + Recommended.SINGLE_TRANSACTION + " in every service, method={}",
                    ClassUtils.getQualifiedMethodName(method));
        }
        return new DsTxListenerMethodAdapter(beanName, type, method) {
            @Override
            public void onApplicationEvent(ApplicationEvent event) {
                super.onApplicationEvent(event);
                DsTxSynchronizations.deferAtCompletion();
            }
        };
    }
}
