package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.LocalTransactions.LocalTransaction;
import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttributeSource;

/**
 * Aborts the global transaction if the error status of a call undoes writes that a {@code @Transactional} method has committed
 * despite its exception. Otherwise a caller that catches the error would commit without them. This advice runs directly inside the
 * local transaction.
 */
public final class CommitsAfterExceptions extends StaticMethodMatcherPointcut implements MethodInterceptor {

    private final TransactionAttributeSource source;

    public CommitsAfterExceptions(TransactionAttributeSource source) {
        this.source = source;
    }

    /** Matches every transactional method, because Kotlin and {@code @SneakyThrows} throw checked exceptions undeclared. */
    @Override
    public boolean matches(Method method, Class<?> type) {
        return source.getTransactionAttribute(method, type) != null;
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

    private static void watch(BranchScope scope, LocalTransaction local, Throwable thrown) {
        local.afterCommittedWrite(() -> {
            if (scope.extension(AbortOnFailure.class).isEmpty()) {
                scope.extend(new AbortOnFailure(scope, thrown.getClass()));
            }
        });
    }

    private record AbortOnFailure(BranchScope scope, Class<?> exception) implements ScopeExtension {

        @Override
        public void beforeFailureResponse() {
            scope.branches()
                    .setGlobalRollbackOnly(
                            new AbortCause(
                                    AbortCode.BRANCH_REFUSED,
                                    "an error status of " + scope.branches().participant()
                                            + " undid writes that @Transactional kept despite "
                                            + exception.getSimpleName()
                                            + ". Respond with a success status, write in a NOT_SUPPORTED global method, or list it in rollbackFor"));
        }
    }
}
