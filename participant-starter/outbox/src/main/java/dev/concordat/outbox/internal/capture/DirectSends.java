package dev.concordat.outbox.internal.capture;

import dev.concordat.participant.internal.detection.BrokerCall;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import java.util.function.Supplier;

/** Rejects sends that bypass the outbox, in a global transaction or in a task that may have left one. Thread-safe. */
public final class DirectSends {

    private final String bean;
    private final Supplier<ContextlessWork> contextless;

    /** Creates the check for the bean that connects to the broker. */
    public DirectSends(String bean, Supplier<ContextlessWork> contextless) {
        this.bean = bean;
        this.contextless = contextless;
    }

    /** Checks a send. The exception names the application's call. */
    public void checkSend() {
        if (BranchScope.current().isPresent()) {
            BrokerCall.find().ifPresent(call -> reject(call.client(), call.site()));
        } else {
            contextless.get().checkDirectSend("a message");
        }
    }

    /** Checks a new JMS connection, whose later sends cannot be observed. */
    void checkConnection() {
        if (BranchScope.current().isPresent()) {
            checkSend();
        } else if (contextless.get().isDetected() && BrokerCall.find().isPresent()) {
            contextless.get().checkDirectSend("a JMS connection");
        }
    }

    private void reject(String client, String caller) {
        throw Outbox.refusal(client + " on '" + bean + "' at " + caller
                + " is rejected, because its messages would bypass the outbox. Send through a KafkaTemplate, RabbitTemplate or"
                + " JmsTemplate bean, or give up atomicity by sending in another bean's method with"
                + " @GlobalTransactional(propagation = NOT_SUPPORTED)");
    }
}
