package dev.concordat.participant.internal.adapter.springcloud;

import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.Handover;
import dev.concordat.participant.internal.transaction.context.TaskResult.Delivery;
import dev.concordat.participant.internal.transaction.context.UndeclaredExceptions;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;

/**
 * Propagates the transaction context through Spring Cloud circuit breakers, including OpenFeign's. Some of them, such
 * as Resilience4j's, run calls on their own thread pool.
 */
public final class CircuitBreakerPostProcessor implements BeanPostProcessor {

    private static final Logger LOG = LoggerFactory.getLogger(CircuitBreakerPostProcessor.class);

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof CircuitBreakerFactory<?, ?>)) {
            return bean;
        }
        MethodInterceptor advice = call -> {
            Object result = call.proceed();
            return result instanceof CircuitBreaker breaker ? new PropagatingCircuitBreaker(breaker) : result;
        };
        try {
            return TransparentProxy.ofClass(bean, advice, UndeclaredExceptions::record);
        } catch (AopConfigException e) {
            LOG.warn(
                    "A circuit breaker factory may run calls on threads without the transaction context."
                            + " Wrap the work with GlobalTransactionContext.wrapSupplier(...), bean={}",
                    name,
                    e);
            return bean;
        }
    }

    private record PropagatingCircuitBreaker(CircuitBreaker target) implements CircuitBreaker {

        @Override
        public <T> T run(Supplier<T> work) {
            return runWithContext(work, (wrapped, abandon) -> target.run(wrapped));
        }

        @Override
        public <T> T run(Supplier<T> work, Function<@Nullable Throwable, T> fallback) {
            return runWithContext(
                    work,
                    (wrapped, abandon) -> target.run(wrapped, failure -> {
                        abandon.run();
                        return fallback.apply(failure);
                    }));
        }

        /**
         * An open breaker or a full pool never starts the work, and the decision must not wait for it then. The caller or the
         * fallback receives a failure of the work, as on one thread.
         */
        private static <T> T runWithContext(Supplier<T> work, BiFunction<Supplier<T>, Runnable, T> breaker) {
            Optional<CapturedContext> captured = CapturedContext.capture(Delivery.AFTER_END);
            Supplier<BranchScope.Binding> context =
                    captured.isPresent() ? captured.get()::beginTask : Handover.capture()::begin;
            AtomicBoolean failed = new AtomicBoolean();
            Runnable abandon = () -> captured.filter(task -> !failed.get()).ifPresent(CapturedContext::markAbandoned);
            try {
                return breaker.apply(
                        () -> {
                            try (BranchScope.Binding binding = context.get()) {
                                return work.get();
                            } catch (Throwable failure) {
                                failed.set(true);
                                throw failure;
                            }
                        },
                        abandon);
            } catch (Throwable failure) {
                abandon.run();
                throw failure;
            } finally {
                captured.ifPresent(CapturedContext::drop);
            }
        }
    }
}
