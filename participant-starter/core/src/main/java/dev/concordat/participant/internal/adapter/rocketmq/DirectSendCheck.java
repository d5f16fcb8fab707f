package dev.concordat.participant.internal.adapter.rocketmq;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rejects a send that bypasses the outbox. Without the outbox, warns once per call site. Thread-safe. */
final class DirectSendCheck implements MethodInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(DirectSendCheck.class);
    private static final CallSites SITES = new CallSites(List.of());

    private final WarnOnce callers = new WarnOnce();
    private final String bean;
    private final boolean hasOutbox;

    /** The send is rejected only if the application has the outbox. */
    DirectSendCheck(String bean, boolean hasOutbox) {
        this.bean = bean;
        this.hasOutbox = hasOutbox;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        BranchScope.current().ifPresent(this::check);
        return call.proceed();
    }

    private void check(BranchScope scope) {
        if (hasOutbox) {
            throw Guards.refuse(
                    scope.transaction(),
                    "a send by the RocketMQ producer '" + bean
                            + "' is rejected, because it would bypass the outbox. Send through a RocketMQTemplate bean, or give up"
                            + " atomicity by sending in another bean's method with @GlobalTransactional(propagation = NOT_SUPPORTED)");
        }
        String caller = SITES.find();
        if (callers.tryAcquire(caller)) {
            LOG.warn(
                    "RocketMQ messages that this call sends bypass the outbox, and are published even if the global transaction"
                            + " aborts. Send through a RocketMQTemplate bean, with dev.concordat:concordat-outbox,"
                            + " or give up atomicity by sending in another bean's method with"
                            + " @GlobalTransactional(propagation = NOT_SUPPORTED)."
                            + " With that dependency, a direct send is rejected,"
                            + " bean={}, caller={}",
                    bean,
                    caller);
        }
    }
}
