package dev.concordat.participant.internal.transaction.guard;

import dev.concordat.participant.BranchRefusedException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Unwraps the refusal of a local transaction that waited in vain for its connection. The application catches the same
 * exception as after a refused statement. It adds a manager's last listener, because later ones would be skipped.
 */
public final class RefusedBegins implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ConfigurableTransactionManager manager) {
            manager.addListener(new Listener());
        }
        return bean;
    }

    /** Must not be a bean: Spring Boot would add it before the listeners that record the failure and clean up. */
    private static final class Listener implements TransactionExecutionListener {

        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
            if (NestedExceptionUtils.getRootCause(beginFailure) instanceof BranchRefusedException refused) {
                throw refused;
            }
        }
    }
}
