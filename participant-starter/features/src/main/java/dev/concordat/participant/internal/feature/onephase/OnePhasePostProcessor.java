package dev.concordat.participant.internal.feature.onephase;

import dev.concordat.participant.internal.spring.annotation.GlobalTransactionalAdvisor;
import dev.concordat.participant.internal.spring.annotation.GlobalTransactionalPostProcessor;
import dev.concordat.participant.internal.spring.annotation.LazyResults;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Adds advice directly inside the local transaction of {@code @GlobalTransactional} methods, which detects that only
 * the local commit remains. A bean without that advice commits in two phases. Unordered, so it runs after Spring's.
 */
public final class OnePhasePostProcessor implements BeanPostProcessor {

    private final Supplier<GlobalTransactionalAdvisor> advisor;

    /** Takes a supplier, because post-processors are created before all other beans. */
    public OnePhasePostProcessor(Supplier<GlobalTransactionalAdvisor> advisor) {
        this.advisor = advisor;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy && !proxy.isFrozen()) {
            int local = GlobalTransactionalPostProcessor.indexOf(proxy, TransactionInterceptor.class);
            if (local >= 0 && AopUtils.canApply(advisor.get(), AopUtils.getTargetClass(bean))) {
                MethodInterceptor advice = OnePhasePostProcessor::invoke;
                proxy.addAdvisor(
                        local + 1, new DefaultPointcutAdvisor(advisor.get().getPointcut(), advice));
            }
        }
        return bean;
    }

    /** After an exception, a future or a lazy result, the global transaction can abort although the local one commits. */
    private static @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object result = call.proceed();
        boolean pending = result instanceof Future
                || result instanceof CompletionStage
                || (result != null && LazyResults.isLazy(result.getClass()));
        if (!pending) {
            BranchScope.current()
                    .ifPresent(scope -> OnePhaseCommit.of(scope).ifPresent(state -> state.onReturn(call, scope)));
        }
        return result;
    }
}
