package dev.concordat.participant.internal.spring.annotation;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import dev.concordat.participant.internal.transaction.demarcation.RollbackRules;
import java.util.Optional;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs directly inside the local transaction of a {@code @GlobalTransactional} method, and rolls it back if the method's
 * exception aborts the global one. Spring would try to commit after a checked exception, and a failure of that commit
 * would replace the exception. It also reports the local transaction of the initiating method to the {@link ScopeCallbacks}.
 */
final class LocalRollbackAdvice implements MethodInterceptor {

    private static final String CALL = LocalRollbackAdvice.class.getName();

    /** {@code enclosing} is the caller's local transaction, which the caller ends. */
    private record Call(
            RollbackRules rules,
            Optional<LocalTransactions.LocalTransaction> enclosing,
            Optional<BranchScope> callerScope,
            boolean callerHasEmptyTransaction) {

        Optional<LocalTransactions.LocalTransaction> ownTransaction(BranchScope scope) {
            return LocalTransactions.innermost()
                    .filter(local -> !enclosing.equals(Optional.of(local)) && local.beganIn(scope));
        }
    }

    /** Passes the rules of a call to this advice. */
    static void setRules(MethodInvocation call, RollbackRules rules) {
        if (call instanceof ProxyMethodInvocation invocation) {
            invocation.setUserAttribute(
                    CALL,
                    new Call(rules, LocalTransactions.innermost(), BranchScope.current(), isInEmptyTransaction()));
        }
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        BranchScope scope = BranchScope.current().orElse(null);
        if (scope == null
                || !(call instanceof ProxyMethodInvocation invocation)
                || !(invocation.getUserAttribute(CALL) instanceof Call global)) {
            return call.proceed();
        }
        boolean initiating = !global.callerScope().equals(Optional.of(scope));
        if (initiating) {
            scope.extension(ScopeCallbacks.class)
                    .ifPresent(
                            callbacks -> global.ownTransaction(scope).ifPresent(callbacks::setInitiatingTransaction));
        }
        try {
            return call.proceed();
        } catch (Throwable thrown) {
            if (global.rules().aborts(scope, thrown)) {
                global.ownTransaction(scope)
                        .filter(local -> local.isPartOf(scope))
                        .ifPresent(local -> local.execution().setRollbackOnly());
            }
            throw thrown;
        } finally {
            if (isInEmptyTransaction() && !global.callerHasEmptyTransaction()) {
                ScopeCallbacks.current().ifPresent(callbacks -> callbacks.takeOverAll(initiating));
            }
        }
    }

    /** Under {@code SUPPORTS}, Spring runs synchronizations without a transaction, and reports that commit to no listener. */
    private static boolean isInEmptyTransaction() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && !TransactionSynchronizationManager.isActualTransactionActive();
    }
}
