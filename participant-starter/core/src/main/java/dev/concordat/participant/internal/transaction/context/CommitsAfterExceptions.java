package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.LocalTransactions.LocalTransaction;
import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;

/**
 * Warns if the error status of a call undoes writes that a {@code @Transactional} method has committed despite its exception. A
 * monolith would keep them. This advice runs directly inside the local transaction.
 */
public final class CommitsAfterExceptions extends StaticMethodMatcherPointcut implements MethodInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(CommitsAfterExceptions.class);

    private final TransactionAttributeSource source;
    private final WarnOnce warned;

    public CommitsAfterExceptions(TransactionAttributeSource source, WarnOnce warned) {
        this.source = source;
        this.warned = warned;
    }

    /** Matches the methods that have a {@code noRollbackFor} or declare an exception. */
    @Override
    public boolean matches(Method method, Class<?> type) {
        TransactionAttribute attribute = source.getTransactionAttribute(method, type);
        return attribute != null
                && (method.getExceptionTypes().length > 0
                        || (attribute instanceof RuleBasedTransactionAttribute rules
                                && rules.getRollbackRules().stream()
                                        .anyMatch(NoRollbackRuleAttribute.class::isInstance)));
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        try {
            return call.proceed();
        } catch (Throwable thrown) {
            BranchScope.current()
                    .filter(scope -> scope.branches().ownBranch().isPresent())
                    .ifPresent(scope -> LocalTransactions.innermost()
                            .filter(local -> local.isPartOf(scope) && isEndedByThisMethod(local))
                            .ifPresent(local -> watch(scope, local, thrown)));
            throw thrown;
        }
    }

    private static boolean isEndedByThisMethod(LocalTransaction local) {
        try {
            return local.execution().equals(TransactionAspectSupport.currentTransactionStatus());
        } catch (NoTransactionException reactive) {
            return false;
        }
    }

    private void watch(BranchScope scope, LocalTransaction local, Throwable thrown) {
        String method = local.execution().getTransactionName();
        local.afterCommittedWrite(() -> {
            if (scope.extension(Warning.class).isEmpty() && !warned.hasWarned(method)) {
                scope.extend(new Warning(scope, method, thrown.getClass(), warned));
            }
        });
    }

    private record Warning(BranchScope scope, String method, Class<?> exception, WarnOnce warned)
            implements ScopeExtension {

        @Override
        public void beforeFailureResponse() {
            if (warned.tryAcquire(method)) {
                LOG.warn(
                        "An error status has undone the writes of a local transaction that committed despite its"
                                + " exception. To keep them if the caller commits, respond with a success status. To"
                                + " keep them in any case, write in a method with @GlobalTransactional(propagation ="
                                + " NOT_SUPPORTED). If they should be undone, list the exception in rollbackFor,"
                                + " method={}, exception={}, transaction={}",
                        method,
                        exception.getName(),
                        scope.transaction());
            }
        }
    }
}
