package dev.concordat.outbox.internal.rocketmq;

import dev.concordat.outbox.internal.Channels;
import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.participant.internal.adapter.rocketmq.ProducerCapture;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.rocketmq.client.producer.DefaultMQProducer;

/** Keeps one channel per template bean, which follows that bean's current producer. Thread-safe. */
public final class RocketMqProducers implements ProducerCapture {

    private final Map<String, DefaultMQProducer> producers = new ConcurrentHashMap<>();
    private final Outbox outbox;
    private final Channels channels;

    public RocketMqProducers(Outbox outbox, Channels channels) {
        this.outbox = outbox;
        this.channels = channels;
    }

    @Override
    public MethodInterceptor register(String template, Object producer) {
        String channel = "rocketmq:" + template;
        if (producers.put(channel, (DefaultMQProducer) producer) == null) {
            channels.add(new RocketMqChannel(channel, () -> Objects.requireNonNull(producers.get(channel))));
        }
        return new RocketMqCapture(outbox, channel, (DefaultMQProducer) producer);
    }
}
