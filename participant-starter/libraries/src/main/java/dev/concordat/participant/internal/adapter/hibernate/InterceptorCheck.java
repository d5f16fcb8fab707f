package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.util.Set;
import java.util.function.Supplier;
import org.hibernate.Interceptor;
import org.hibernate.Transaction;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.util.ClassUtils;

/**
 * Stops the start for an interceptor that would take Hibernate's local commit for the outcome. It cannot be deferred like a
 * listener, because it gets no event: it reads its thread's state and the transaction's status.
 *
 * @param excluded the class names of the interceptors that may run at the local commit
 */
record InterceptorCheck(Set<String> excluded) {

    private static final String HOOK = "afterTransactionCompletion";

    void verify(SessionFactoryOptions options) {
        verify(options.getInterceptor());
        Supplier<? extends Interceptor> perSession = options.getStatelessInterceptorImplementorSupplier();
        if (perSession != null) {
            verify(perSession.get());
        }
    }

    private void verify(@Nullable Interceptor interceptor) {
        if (interceptor == null) {
            return;
        }
        Class<?> type = AopProxyUtils.ultimateTargetClass(interceptor);
        Class<?> owner = ClassUtils.getMethod(type, HOOK, Transaction.class).getDeclaringClass();
        if (!owner.getName().startsWith("org.hibernate.") && !excluded.contains(type.getName())) {
            throw new InvalidSettingException(
                    "The Hibernate interceptor " + type.getName() + " implements " + HOOK + ", which reports a commit"
                            + " before the global transaction is decided, also if that then aborts.",
                    "Move that work to a @TransactionalEventListener, or to a post-commit listener of Hibernate. If it"
                            + " does not depend on the outcome, as when it only clears a thread local, add "
                            + type.getName() + " to concordat.excluded-beans.");
        }
    }
}
