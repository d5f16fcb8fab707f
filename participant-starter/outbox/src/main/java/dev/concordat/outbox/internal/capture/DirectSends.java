package dev.concordat.outbox.internal.capture;

import dev.concordat.participant.internal.detection.BrokerCall;
import dev.concordat.participant.internal.transaction.context.BranchScope;

/** Rejects sends that bypass the outbox inside a global transaction. Thread-safe. */
public final class DirectSends {

    private final String bean;

    /** Creates the check for the bean that connects to the broker. */
    public DirectSends(String bean) {
        this.bean = bean;
    }

    /** Throws an exception that names the method that the application has called, if the thread is in a global transaction. */
    public void rejectInTransaction() {
        if (BranchScope.current().isPresent()) {
            BrokerCall.find().ifPresent(call -> reject(call.client(), call.site()));
        }
    }

    private void reject(String client, String caller) {
        throw Outbox.refusal(client + " on '" + bean + "' at " + caller
                + " is rejected, because its messages would bypass the outbox. Send through a KafkaTemplate, RabbitTemplate or"
                + " JmsTemplate bean, or give up atomicity by sending in another bean's method with"
                + " @GlobalTransactional(propagation = NOT_SUPPORTED)");
    }
}
