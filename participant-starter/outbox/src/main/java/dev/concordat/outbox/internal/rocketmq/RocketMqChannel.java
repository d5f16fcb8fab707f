package dev.concordat.outbox.internal.rocketmq;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.OrderedSends;
import dev.concordat.outbox.internal.Receipts;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.rocketmq.client.producer.DefaultMQProducer;

/** Publishes through a template's current producer. */
record RocketMqChannel(String name, Supplier<DefaultMQProducer> producer) implements Channel {

    @Override
    public void publish(List<Message> messages, Receipts receipts) throws InterruptedException {
        new OrderedSends(new RocketMqSender(producer), receipts).publish(messages);
    }

    @Override
    public Map<String, String> headers(Message message) {
        return RocketMqEnvelope.of(message).properties();
    }
}
