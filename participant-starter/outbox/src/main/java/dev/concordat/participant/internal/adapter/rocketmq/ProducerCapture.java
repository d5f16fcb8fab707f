package dev.concordat.participant.internal.adapter.rocketmq;

import org.aopalliance.intercept.MethodInterceptor;

/** Stores the messages of RocketMQ templates. The outbox provides it as a bean. */
public interface ProducerCapture {

    /** Publishes a template's messages through this {@code DefaultMQProducer} from now on, and returns the advice for its sends. */
    MethodInterceptor register(String template, Object producer);
}
