package dev.concordat.outbox.internal.capture;

import dev.concordat.participant.internal.detection.BrokerCall;
import dev.concordat.participant.internal.support.Recommended;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns about sends that bypass the outbox inside a global transaction, once per call site. Strict mode rejects them. Thread-safe. */
public final class DirectSends {

    private static final Logger LOG = LoggerFactory.getLogger(DirectSends.class);

    private final String bean;
    private final WarnOnce callers = new WarnOnce();

    /** Creates the warnings for the bean that connects to the broker. */
    public DirectSends(String bean) {
        this.bean = bean;
    }

    /** Names the method that the application has called, if the thread is in a global transaction. */
    public void warnInTransaction() {
        if (BranchScope.current().isPresent()) {
            BrokerCall.find().ifPresent(call -> warn(call.client(), call.site()));
        }
    }

    private void warn(String client, String caller) {
        if (ScopePolicy.isStrictScope()) {
            throw Outbox.refusal("concordat.strict=true rejects " + client + " on '" + bean + "' at " + caller
                    + ", because its messages would bypass the outbox. Send through a KafkaTemplate, RabbitTemplate or"
                    + " JmsTemplate bean, or give up atomicity by sending in another bean's method with"
                    + " @GlobalTransactional(propagation = NOT_SUPPORTED)");
        }
        if (callers.tryAcquire(caller)) {
            LOG.warn(
                    "Messages that this call sends bypass the outbox, and are published even if the global transaction aborts."
                            + " Send through a KafkaTemplate, RabbitTemplate or JmsTemplate bean, or give up atomicity by"
                            + " sending in another bean's method with @GlobalTransactional(propagation = NOT_SUPPORTED). "
                            + Recommended.STRICT + " rejects this, client={}, bean={}, caller={}",
                    client,
                    bean,
                    caller);
        }
    }
}
