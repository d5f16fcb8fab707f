package dev.concordat.outbox.internal.rocketmq;

import dev.concordat.outbox.OutboxHeaders;
import dev.concordat.outbox.internal.capture.Outbox;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the sends of a template's producer while a global transaction is active. */
record RocketMqCapture(Outbox outbox, String channel, DefaultMQProducer producer) implements MethodInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(RocketMqCapture.class);

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        if (!outbox.applies()) {
            return call.proceed();
        }
        RocketMqSend send = RocketMqSend.of(call, producer);
        send.messages().forEach(MessageClientIDSetter::setUniqID);
        outbox.sendAll(
                send.messages().stream().map(message -> encoder(message, send)).toList());

        SendResult result = result(send.messages());
        if (send.callback() == null) {
            return call.getMethod().getReturnType() == void.class ? null : result;
        }
        try {
            send.callback().onSuccess(result);
        } catch (RuntimeException e) {
            // As with a direct send, it does not reach the sender.
            LOG.warn("A RocketMQ SendCallback failed, channel={}", channel, e);
        }
        return null;
    }

    @SuppressWarnings("deprecation") // The template still adds the namespace to the topics of an ordered batch.
    private Outbox.Encoder encoder(Message message, RocketMqSend send) {
        return (id, headers) -> {
            Map<String, String> properties = new TreeMap<>(message.getProperties());
            properties.values().removeIf(Objects::isNull);
            headers.forEach(properties::putIfAbsent);
            properties.put(OutboxHeaders.MESSAGE_ID, id);
            String key = send.hashKey() == null ? null : send.hashKey().toString();
            return new RocketMqEnvelope(
                            producer.withoutNamespace(message.getTopic()),
                            message.getFlag(),
                            properties,
                            send.queueHash())
                    .toStored(id, channel, key, message.getBody());
        };
    }

    /** The queue and the offset are not known yet. */
    private static SendResult result(List<Message> messages) {
        String ids = messages.stream().map(MessageClientIDSetter::getUniqID).collect(Collectors.joining(","));
        return new SendResult(
                SendStatus.SEND_OK, ids, null, new MessageQueue(messages.get(0).getTopic(), "", -1), -1);
    }
}
