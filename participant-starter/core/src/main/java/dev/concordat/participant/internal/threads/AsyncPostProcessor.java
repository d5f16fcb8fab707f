package dev.concordat.participant.internal.threads;

import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.ContextSnapshot;
import java.util.Optional;
import java.util.concurrent.Future;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Propagates the transaction context through {@code @Async} on any executor, whether or not it is a bean. One advisor
 * outside Spring's captures the context, and one inside restores it. This post-processor is unordered, so that it runs
 * after Spring has added its advisor.
 */
public final class AsyncPostProcessor implements BeanPostProcessor {

    private static final String HANDED_OVER = AsyncPostProcessor.class.getName();

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised advised) {
            lookFor(advised, name);
        }
        return bean;
    }

    /** Also searches nested proxies, which occur if the order of {@code @EnableAsync} was changed. */
    private static void lookFor(Advised advised, String name) {
        Advisor[] advisors = advised.getAdvisors();
        for (int i = 0; i < advisors.length; i++) {
            if (advisors[i].getAdvice() instanceof AsyncExecutionInterceptor
                    && (i == 0 || !(advisors[i - 1].getAdvice() instanceof HandingOver))) {
                surround(advised, name, advisors[i], i);
                break;
            }
        }
        if (AopProxyUtils.getSingletonTarget(advised) instanceof Advised inner) {
            lookFor(inner, name);
        }
    }

    private static void surround(Advised advised, String name, Advisor async, int position) {
        if (advised.isFrozen()) {
            throw new IllegalStateException("Bean '" + name
                    + "' has a frozen @Async proxy, so global transactions cannot be propagated through it. Do"
                    + " not set 'frozen' on the proxy, or give up atomicity with concordat.enabled=false");
        }
        Pointcut same = async instanceof PointcutAdvisor withPointcut ? withPointcut.getPointcut() : Pointcut.TRUE;
        advised.addAdvisor(position + 1, new DefaultPointcutAdvisor(same, new TakingUp()));
        advised.addAdvisor(position, new DefaultPointcutAdvisor(same, new HandingOver()));
    }

    /** Captures the context on the caller's thread. */
    private static final class HandingOver implements MethodInterceptor {

        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            Optional<ContextSnapshot> captured = ContextSnapshot.capture();
            if (captured.isEmpty() || !(call instanceof ProxyMethodInvocation carrier)) {
                return call.proceed();
            }
            carrier.setUserAttribute(HANDED_OVER, captured.get());
            // Unbind the scope, so that only this advisor propagates it and a thread started now does not count as a
            // stray thread.
            BranchScope.Binding outside = BranchScope.bindNone();
            try {
                Object result = call.proceed();
                if (result instanceof Future<?> future) {
                    captured.get().watch(future);
                }
                return result;
            } catch (Throwable rejected) {
                captured.get().drop();
                throw rejected;
            } finally {
                outside.close();
            }
        }
    }

    /** Restores the context on the thread that runs the method. */
    private static final class TakingUp implements MethodInterceptor {

        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            Object handed =
                    call instanceof ProxyMethodInvocation carrier ? carrier.getUserAttribute(HANDED_OVER) : null;
            if (!(handed instanceof ContextSnapshot handOver)) {
                return call.proceed();
            }
            BranchScope.Binding binding = handOver.beginTask();
            try {
                return call.proceed();
            } catch (Throwable thrown) {
                if (!Future.class.isAssignableFrom(call.getMethod().getReturnType())) {
                    handOver.failed(thrown);
                }
                throw thrown;
            } finally {
                binding.close();
            }
        }
    }
}
