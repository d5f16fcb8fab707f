package dev.concordat.participant.internal.spring.threads;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.Handover;
import dev.concordat.participant.internal.transaction.context.TaskResult.Delivery;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Predicate;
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

    private static final String SNAPSHOT_ATTRIBUTE = AsyncPostProcessor.class.getName();

    private final Predicate<MethodInvocation> excluded;

    /** Creates a post-processor under which the calls that match run outside any transaction. */
    public AsyncPostProcessor(Predicate<MethodInvocation> excluded) {
        this.excluded = excluded;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised advised) {
            instrument(advised, name);
        }
        return bean;
    }

    /** Also searches nested proxies, which occur if the order of {@code @EnableAsync} was changed. */
    private void instrument(Advised advised, String name) {
        Advisor[] advisors = advised.getAdvisors();
        for (int i = 0; i < advisors.length; i++) {
            if (advisors[i].getAdvice() instanceof AsyncExecutionInterceptor
                    && (i == 0 || !(advisors[i - 1].getAdvice() instanceof CaptureInterceptor))) {
                surround(advised, name, advisors[i], i);
                break;
            }
        }
        if (AopProxyUtils.getSingletonTarget(advised) instanceof Advised inner) {
            instrument(inner, name);
        }
    }

    private void surround(Advised advised, String name, Advisor async, int position) {
        if (advised.isFrozen()) {
            throw new IllegalStateException("Bean '" + name
                    + "' has a frozen @Async proxy, so global transactions cannot be propagated through it. Do"
                    + " not set 'frozen' on the proxy, or give up atomicity with concordat.enabled=false");
        }
        Pointcut pointcut = async instanceof PointcutAdvisor withPointcut ? withPointcut.getPointcut() : Pointcut.TRUE;
        advised.addAdvisor(position + 1, new DefaultPointcutAdvisor(pointcut, new RestoreInterceptor()));
        advised.addAdvisor(position, new DefaultPointcutAdvisor(pointcut, new CaptureInterceptor()));
    }

    private static boolean returnsFuture(MethodInvocation call) {
        return Future.class.isAssignableFrom(call.getMethod().getReturnType());
    }

    /** Captures the context on the caller's thread. */
    private final class CaptureInterceptor implements MethodInterceptor {

        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            if (!(call instanceof ProxyMethodInvocation invocation)) {
                return call.proceed();
            }
            if (excluded.test(call)) {
                try (BranchScope.Binding binding = BranchScope.bindNone()) {
                    invocation.setUserAttribute(SNAPSHOT_ATTRIBUTE, Handover.capture());
                    return call.proceed();
                }
            }
            Optional<CapturedContext> captured =
                    CapturedContext.capture(returnsFuture(call) ? Delivery.AFTER_END : Delivery.NONE);
            if (captured.isEmpty()) {
                invocation.setUserAttribute(SNAPSHOT_ATTRIBUTE, Handover.capture());
                return call.proceed();
            }
            invocation.setUserAttribute(SNAPSHOT_ATTRIBUTE, captured.get());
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
    private static final class RestoreInterceptor implements MethodInterceptor {

        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            Object attribute = call instanceof ProxyMethodInvocation invocation
                    ? invocation.getUserAttribute(SNAPSHOT_ATTRIBUTE)
                    : null;
            if (attribute instanceof Handover handover) {
                try (BranchScope.Binding binding = handover.begin()) {
                    return call.proceed();
                }
            }
            if (!(attribute instanceof CapturedContext snapshot)) {
                return call.proceed();
            }
            BranchScope.Binding binding = snapshot.beginTask();
            try {
                Object result = call.proceed();
                if (result instanceof Future<?> future) {
                    snapshot.onResult(future);
                }
                return result;
            } catch (Throwable thrown) {
                if (returnsFuture(call)) {
                    snapshot.onFailure(thrown);
                } else {
                    snapshot.onUncaughtFailure(thrown);
                }
                throw thrown;
            } finally {
                binding.close();
            }
        }
    }
}
