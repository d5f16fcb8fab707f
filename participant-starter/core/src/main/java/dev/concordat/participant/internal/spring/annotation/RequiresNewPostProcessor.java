package dev.concordat.participant.internal.spring.annotation;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CommitsAfterExceptions;
import dev.concordat.participant.internal.transaction.context.ConflictObserver;
import dev.concordat.participant.internal.transaction.context.Overloads;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import dev.concordat.participant.internal.transaction.context.RequiresNew;
import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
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
 * Marks the calls of methods that are declared {@code REQUIRES_NEW}, by annotation or otherwise. An advisor outside
 * Spring's transaction advisor sets the mark, and one inside it clears the mark. This post-processor runs after those
 * that create proxies and before the one for {@code @GlobalTransactional}, whose advisor is placed directly outside the
 * local transaction and therefore inside the marking advisor.
 * It also adds {@link Overloads}, {@link CommitsAfterExceptions}, {@link ConflictObserver} and {@link MandatoryAttributeSource}.
 */
public final class RequiresNewPostProcessor implements SmartInstantiationAwareBeanPostProcessor, Ordered {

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
            instrument(advised, name);
        }
        return bean;
    }

    /** Also searches nested proxies, such as those of repositories. */
    private void instrument(Advised advised, String name) {
        Advisor[] advisors = advised.getAdvisors();
        for (int i = 0; i < advisors.length; i++) {
            if (advisors[i].getAdvice() instanceof MarkingInterceptor) {
                break;
            }
            if (advisors[i].getAdvice() instanceof TransactionInterceptor local
                    && local.getTransactionAttributeSource() != null) {
                surround(advised, name, local.getTransactionAttributeSource(), i);
                if (!(local.getTransactionAttributeSource() instanceof MandatoryAttributeSource)) {
                    local.setTransactionAttributeSource(
                            new MandatoryAttributeSource(local.getTransactionAttributeSource()));
                }
                break;
            }
        }
        if (AopProxyUtils.getSingletonTarget(advised) instanceof Advised inner) {
            instrument(inner, name);
        }
    }

    private void surround(Advised advised, String name, TransactionAttributeSource source, int position) {
        RequiresNewPointcut pointcut = new RequiresNewPointcut(source);
        if (advised.isFrozen()) {
            Class<?> type = advised.getTargetClass();
            if (type != null && AopUtils.canApply(pointcut, type)) {
                throw new InvalidSettingException(
                        "The bean '" + name + "' has a frozen proxy, so its REQUIRES_NEW methods would join a global"
                                + " transaction, and an abort would undo their writes.",
                        "Do not set 'frozen' on the proxy, or move those methods to another bean.");
            }
            return;
        }
        CommitsAfterExceptions commits = new CommitsAfterExceptions(source);
        advised.addAdvisor(position + 1, new DefaultPointcutAdvisor(commits, commits));
        advised.addAdvisor(position + 1, new DefaultPointcutAdvisor(pointcut, new ClearingInterceptor()));
        advised.addAdvisor(position, new DefaultPointcutAdvisor(pointcut, new MarkingInterceptor()));
        advised.addAdvisor(position, new DefaultPointcutAdvisor(commits, new ConflictObserver()));
        Overloads overloads = new Overloads();
        advised.addAdvisor(position, new DefaultPointcutAdvisor(overloads, overloads));
    }

    /** Matches only {@code REQUIRES_NEW} methods, so that other methods are unaffected. */
    private static final class RequiresNewPointcut extends StaticMethodMatcherPointcut {

        private final TransactionAttributeSource source;

        RequiresNewPointcut(TransactionAttributeSource source) {
            this.source = source;
        }

        @Override
        public boolean matches(Method method, Class<?> type) {
            TransactionAttribute attribute = source.getTransactionAttribute(method, type);
            return attribute != null
                    && attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                    && !isGlobal(AopUtils.getMostSpecificMethod(method, type), type);
        }

        /**
         * The local transaction of a {@code @GlobalTransactional} method belongs to the global transaction, whether the
         * method begins or joins it.
         */
        private static boolean isGlobal(Method method, Class<?> type) {
            return AnnotatedElementUtils.hasAnnotation(method, GlobalTransactional.class)
                    || AnnotatedElementUtils.hasAnnotation(type, GlobalTransactional.class);
        }
    }

    private record MarkingInterceptor() implements MethodInterceptor {

        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            boolean independent =
                    RequiresNew.isIndependentIn(BranchScope.current().orElse(null));
            PersistenceContexts contexts = independent ? PersistenceContexts.suspend(call.getArguments()) : null;
            try (BranchScope.Binding mark = RequiresNew.mark()) {
                return call.proceed();
            } finally {
                if (contexts != null) {
                    contexts.resume();
                }
            }
        }
    }

    private record ClearingInterceptor() implements MethodInterceptor {

        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            try (BranchScope.Binding cleared = RequiresNew.clearMark()) {
                return call.proceed();
            }
        }
    }
}
