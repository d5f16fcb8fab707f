package dev.concordat.participant.internal.adapter.rocketmq;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.guard.Guards;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** Rejects a send that bypasses the outbox, in a global transaction or in a task that may have left one. */
record DirectSendCheck(String bean, Supplier<ContextlessWork> contextless) implements MethodInterceptor {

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
        contextless.get().checkDirectSend("a message");
        return call.proceed();
    }
}
