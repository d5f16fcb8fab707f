package dev.concordat.participant.internal.annotation;

import dev.concordat.participant.GlobalTransaction;
import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.OnePhaseCommit;
import dev.concordat.participant.internal.feature.CallPlan;
import dev.concordat.participant.internal.feature.CallerState;
import dev.concordat.participant.internal.feature.OptionRules;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;

/** Runs {@code @GlobalTransactional} methods through the template. Thread-safe. */
final class GlobalTransactionalInterceptor implements MethodInterceptor {

    private final GlobalTransactionalSource source;
    private final Supplier<GlobalTransactionTemplate> template;

    GlobalTransactionalInterceptor(GlobalTransactionalSource source, Supplier<GlobalTransactionTemplate> template) {
        this.source = source;
        this.template = template;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object target = call.getThis();
        Class<?> type = target == null ? call.getMethod().getDeclaringClass() : AopUtils.getTargetClass(target);
        Optional<GlobalTransactionalSource.Attributes> found = source.attributes(call.getMethod(), type);
        if (found.isEmpty()) {
            return call.proceed();
        }
        GlobalTransactionOptions options = found.get().forCall(target == null ? type : target, call.getArguments());
        if (OptionRules.action(options.propagation(), CallerState.current()) != CallPlan.Action.RUN_WITHOUT) {
            LazyResults.rejectIfLazy(call.getMethod());
        }
        return new Invocation(call).execute(template.get(), options, found.get().key());
    }

    /**
     * One method invocation. If it returns a future, the decision waits for the future, whose failure counts as an
     * exception.
     */
    private static final class Invocation {

        private final MethodInvocation call;
        private final @Nullable BranchScope callerScope = BranchScope.current().orElse(null);
        private @Nullable Object failedFuture;
        private @Nullable Throwable failure;

        Invocation(MethodInvocation call) {
            this.call = call;
        }

        @Nullable
        Object execute(
                GlobalTransactionTemplate template, GlobalTransactionOptions options, @Nullable KeyExpression key)
                throws Throwable {
            GlobalTransactionCallback<@Nullable Object, Throwable> callback =
                    transaction -> proceed(transaction, key != null);
            try {
                Object result = template.<@Nullable Object, Throwable>execute(
                        options, key == null ? callback : new TypedCallback<>(key, call.getThis(), callback));
                if (key != null) {
                    ManualAcknowledgments.acknowledge(call);
                }
                return result;
            } catch (Throwable thrown) {
                if (thrown.equals(failure)) {
                    return failedFuture;
                }
                throw thrown;
            }
        }

        private @Nullable Object proceed(@Nullable GlobalTransaction transaction, boolean keyed) throws Throwable {
            BranchScope.current()
                    .filter(scope -> !scope.equals(callerScope))
                    .flatMap(OnePhaseCommit::of)
                    .ifPresent(state -> state.setInitiatingCall(call));
            Object result = keyed ? ManualAcknowledgments.proceed(call) : call.proceed();
            if (transaction == null || result == null) {
                return result;
            }
            Method method = call.getMethod();
            LazyResults.rejectIfLazy(method, result);
            if (result instanceof CompletionStage<?> stage) {
                await(transaction, result, stage.toCompletableFuture());
            } else if (result instanceof Future<?> future) {
                await(transaction, result, future);
            }
            return result;
        }

        private void await(GlobalTransaction transaction, Object result, Future<?> future) throws Throwable {
            try {
                Object unused = future.get(transaction.timeLeft().toNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException e) {
                throw recordFailure(result, e.getCause() == null ? e : e.getCause());
            } catch (CancellationException e) {
                throw recordFailure(result, e);
            } catch (TimeoutException e) {
                transaction.setRollbackOnly("the future that "
                        + call.getMethod().getName() + " returned was not complete when the transaction timed out");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                transaction.setRollbackOnly("interrupted while waiting for the future that "
                        + call.getMethod().getName() + " returned");
            }
        }

        private Throwable recordFailure(Object result, Throwable cause) {
            failedFuture = result;
            failure = cause;
            return cause;
        }
    }
}
