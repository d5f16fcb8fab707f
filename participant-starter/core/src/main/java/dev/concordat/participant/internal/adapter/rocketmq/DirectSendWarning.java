package dev.concordat.participant.internal.adapter.rocketmq;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.support.Recommended;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of a send that does not wait for the global transaction, once per call site. Thread-safe. */
final class DirectSendWarning implements MethodInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(DirectSendWarning.class);
    private static final CallSites SITES = new CallSites(List.of());

    private final WarnOnce callers = new WarnOnce();
    private final String bean;
    private final boolean outboxEnabled;

    /** The send is rejected only if the outbox is enabled for RocketMQ. */
    DirectSendWarning(String bean, boolean outboxEnabled) {
        this.bean = bean;
        this.outboxEnabled = outboxEnabled;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        BranchScope.current().ifPresent(this::warn);
        return call.proceed();
    }

    private void warn(BranchScope scope) {
        if (outboxEnabled) {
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
                            + " aborts. Send through a RocketMQTemplate bean, with dev.concordat:concordat-outbox and "
                            + Recommended.forFlag("concordat.outbox.rocketmq")
                            + ", or give up atomicity by sending in another bean's method with"
                            + " @GlobalTransactional(propagation = NOT_SUPPORTED)."
                            + " With that dependency and configuration, a direct send is rejected,"
                            + " bean={}, caller={}",
                    bean,
                    caller);
        }
    }
}
