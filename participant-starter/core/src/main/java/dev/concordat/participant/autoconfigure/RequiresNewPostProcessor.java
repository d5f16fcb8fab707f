package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.RequiresNew;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Says of each method that is declared {@code REQUIRES_NEW}, by whatever means, that it is: one advisor outside of Spring's
 * begins to say so, one inside ends it. After those that make proxies, and before the one that puts
 * {@code @GlobalTransactional} directly outside of the local transaction, and so inside of ours.
 */
final class RequiresNewPostProcessor implements SmartInstantiationAwareBeanPostProcessor, Ordered {

    private static final Logger LOG = LoggerFactory.getLogger(RequiresNewPostProcessor.class);

    private final Set<Method> told = ConcurrentHashMap.newKeySet();

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        return postProcessAfterInitialization(bean, name);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised advised) {
            lookFor(advised, name);
        }
        return bean;
    }

    /** A proxy may be around another one, as those of repositories are. */
    private void lookFor(Advised advised, String name) {
        Advisor[] advisors = advised.getAdvisors();
        for (int i = 0; i < advisors.length; i++) {
            if (advisors[i].getAdvice() instanceof Asking) {
                break;
            }
            if (advisors[i].getAdvice() instanceof TransactionInterceptor local
                    && local.getTransactionAttributeSource() != null) {
                surround(advised, name, new Declared(local.getTransactionAttributeSource()), i);
                break;
            }
        }
        if (AopProxyUtils.getSingletonTarget(advised) instanceof Advised inner) {
            lookFor(inner, name);
        }
    }

    private void surround(Advised advised, String name, Declared declared, int position) {
        if (advised.isFrozen()) {
            LOG.warn(
                    "A bean has a frozen proxy, so its REQUIRES_NEW methods join the"
                            + " global transaction unless they are called inside another local"
                            + " transaction. Do not set 'frozen' on the proxy, bean={}",
                    name);
            return;
        }
        advised.addAdvisor(position + 1, new DefaultPointcutAdvisor(declared, new Begun()));
        advised.addAdvisor(position, new DefaultPointcutAdvisor(declared, new Asking(told)));
    }

    /** Matches nothing else, so that all other methods are called as before. */
    private static final class Declared extends StaticMethodMatcherPointcut {

        private final TransactionAttributeSource source;

        Declared(TransactionAttributeSource source) {
            this.source = source;
        }

        @Override
        public boolean matches(Method method, Class<?> type) {
            TransactionAttribute attribute = source.getTransactionAttribute(method, type);
            return attribute != null
                    && attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                    && !isGlobal(AopUtils.getMostSpecificMethod(method, type), type);
        }

        /** Its local transaction is the global one's, whether that begins there or is joined. */
        private static boolean isGlobal(Method method, Class<?> type) {
            return AnnotatedElementUtils.hasAnnotation(method, GlobalTransactional.class)
                    || AnnotatedElementUtils.hasAnnotation(type, GlobalTransactional.class);
        }
    }

    private record Asking(Set<Method> told) implements MethodInterceptor {

        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            BranchScope scope = BranchScope.current().orElse(null);
            if (scope != null && !RequiresNew.isOfCall(scope) && told.add(call.getMethod())) {
                LOG.info(
                        "A REQUIRES_NEW method commits independently of global transactions, method={}",
                        call.getMethod());
            }
            RequiresNew.Asked asked = RequiresNew.isAsked();
            try {
                return call.proceed();
            } finally {
                asked.close();
            }
        }
    }

    private record Begun() implements MethodInterceptor {

        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            RequiresNew.Asked none = RequiresNew.isNotAsked();
            try {
                return call.proceed();
            } finally {
                none.close();
            }
        }
    }
}
