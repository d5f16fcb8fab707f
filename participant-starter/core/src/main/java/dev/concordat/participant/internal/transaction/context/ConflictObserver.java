package dev.concordat.participant.internal.transaction.context;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/**
 * Records a conflict that leaves a transactional method, before the application can catch it. No statement fails for an
 * optimistic version check. This advice runs outside the local transaction, because JPA checks versions at the commit.
 */
public final class ConflictObserver implements MethodInterceptor {

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        try {
            return call.proceed();
        } catch (Throwable thrown) {
            BranchScope.current().ifPresent(scope -> scope.conflicts().onLocalFailure(thrown));
            throw thrown;
        }
    }
}
