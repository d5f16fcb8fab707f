package dev.concordat.outbox.internal.rocketmq;

import dev.concordat.outbox.internal.Message;
import dev.concordat.protocol.internal.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a message without its body.
 *
 * @param properties the tags, keys, delay, RocketMQ's message id and the application's headers
 * @param queueHash the hash code that selects the queue; null for any queue
 */
record RocketMqEnvelope(
        String topic,
        int flag,
        Map<String, String> properties,
        @Nullable Integer queueHash) {

    static RocketMqEnvelope of(Message message) {
        return Json.wire().read(message.metadata(), RocketMqEnvelope.class);
    }

    Message toStored(String id, String channel, @Nullable String key, byte[] body) {
        long lane = Message.lane(topic, Objects.toString(queueHash, id).getBytes(StandardCharsets.UTF_8));
        return new Message(id, channel, topic, key, lane, Json.wire().write(this), body.clone());
    }

    org.apache.rocketmq.common.message.Message toSent(byte @Nullable [] body) {
        var message = new org.apache.rocketmq.common.message.Message(topic, body);
        message.setFlag(flag);
        message.getProperties().putAll(properties);
        // Otherwise the broker returns SEND_OK before it has flushed or replicated the message.
        message.setWaitStoreMsgOK(true);
        return message;
    }
}
