package dev.concordat.outbox.internal.rocketmq;

import dev.concordat.outbox.internal.capture.Outbox;
import java.util.ArrayList;
import java.util.List;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.rocketmq.client.Validators;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.MessageQueueSelector;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageQueue;
import org.jspecify.annotations.Nullable;

/** The arguments of one of the producer's many send methods. */
record RocketMqSend(
        List<Message> messages,
        @Nullable Object hashKey,
        @Nullable SendCallback callback) {

    /** Reads a call. It rejects what cannot wait for the commit, and what the producer would reject at every retry. */
    static RocketMqSend of(MethodInvocation call, DefaultMQProducer producer) throws MQClientException {
        String method = call.getMethod().getName();
        if (method.equals("request") || method.equals("sendMessageInTransaction")) {
            throw Outbox.unsupported("RocketMQTemplate." + (method.equals("request") ? "sendAndReceive" : method));
        }
        List<Message> messages = messagesOf(call.getArguments()[0]);
        for (Message message : messages) {
            Validators.checkMessage(message, producer);
        }
        return new RocketMqSend(messages, hashKeyOf(call), argument(call, SendCallback.class));
    }

    /** Returns the hash code that selects the queue. A batch has one too, because RocketMQ keeps it in order in one queue. */
    @Nullable
    Integer queueHash() {
        if (hashKey != null) {
            return hashKey.hashCode();
        }
        return messages.size() > 1
                ? MessageClientIDSetter.getUniqID(messages.get(0)).hashCode()
                : null;
    }

    private static List<Message> messagesOf(@Nullable Object argument) throws MQClientException {
        List<Message> messages = new ArrayList<>();
        if (argument instanceof Iterable<?> batch) {
            batch.forEach(message -> messages.add((Message) message));
        } else if (argument != null) {
            messages.add((Message) argument);
        }
        // The template passes null for an empty destination or payload.
        if (messages.isEmpty()) {
            throw new MQClientException("A message needs a destination and a payload that are not empty", null);
        }
        return messages;
    }

    private static @Nullable Object hashKeyOf(MethodInvocation call) throws MQClientException {
        MessageQueueSelector selector = argument(call, MessageQueueSelector.class);
        if (argument(call, MessageQueue.class) != null
                || (selector != null && selector.getClass() != SelectMessageQueueByHash.class)) {
            throw Outbox.refusal(
                    "the outbox cannot store a RocketMQ send with a MessageQueue or a custom MessageQueueSelector,"
                            + " because it selects the queue after the commit. Send with a hash key and the default selector, or give"
                            + " up atomicity for it with @GlobalTransactional(propagation = NOT_SUPPORTED)");
        }
        Object hashKey = argument(call, Object.class);
        if (selector != null && hashKey == null) {
            throw new MQClientException("An ordered send needs a hash key that is not null", null);
        }
        return hashKey;
    }

    /** Returns the argument whose parameter has exactly this type, if there is one. */
    private static <T> @Nullable T argument(MethodInvocation call, Class<T> type) {
        int index = List.of(call.getMethod().getParameterTypes()).indexOf(type);
        return index < 0 ? null : type.cast(call.getArguments()[index]);
    }
}
