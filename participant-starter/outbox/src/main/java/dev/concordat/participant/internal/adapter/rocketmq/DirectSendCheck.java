package dev.concordat.participant.internal.adapter.rocketmq;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** Rejects a send of a global transaction that bypasses the outbox. */
record DirectSendCheck(String bean) implements MethodInterceptor {

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        BranchScope scope = BranchScope.current().orElse(null);
        if (scope != null) {
            throw Guards.refuse(
                    scope.transaction(),
                    "a send by the RocketMQ producer '" + bean
                            + "' is rejected, because it would bypass the outbox. Send through a RocketMQTemplate bean, or give up"
                            + " atomicity by sending in another bean's method with @GlobalTransactional(propagation = NOT_SUPPORTED)");
        }
        return call.proceed();
    }
}
