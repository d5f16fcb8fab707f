package dev.concordat.outbox.internal.jms;

import dev.concordat.outbox.OutboxHeaders;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.protocol.internal.json.Json;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.core.serializer.DefaultDeserializer;
import org.springframework.jms.support.JmsUtils;
import org.springframework.jms.support.destination.DestinationResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.SerializationUtils;

/**
 * The stored form of a JMS message without its payload.
 *
 * @param entries the body of a map message
 */
@SuppressWarnings("ArrayRecordComponent")
record JmsEnvelope(
        StoredDestination destination,
        Delivery delivery,
        Body body,
        @Nullable String correlationId,
        byte @Nullable [] correlationBytes,
        @Nullable String type,
        @Nullable StoredDestination replyTo,
        List<TypedValue> properties,
        List<TypedValue> entries) {

    private static final String GROUP = "JMSXGroupID";

    record Delivery(int mode, int priority, long timeToLive, long delay) {}

    enum Body {
        NONE,
        TEXT,
        BYTES,
        MAP,
        OBJECT
    }

    static JmsEnvelope of(Message message) {
        return Json.wire().read(message.metadata(), JmsEnvelope.class);
    }

    static Message encode(
            jakarta.jms.Message sent,
            StoredDestination destination,
            Delivery delivery,
            String channel,
            String id,
            Map<String, String> trace) {
        try {
            Map<String, @Nullable Object> properties = new LinkedHashMap<>(trace);
            properties.keySet().removeIf(name -> !name.chars().allMatch(Character::isJavaIdentifierPart));
            for (String name : names(sent.getPropertyNames())) {
                properties.put(name, sent.getObjectProperty(name));
            }
            properties.put(OutboxHeaders.MESSAGE_ID, id);
            List<TypedValue> entries = new ArrayList<>();
            if (sent instanceof MapMessage map) {
                for (String name : names(map.getMapNames())) {
                    entries.add(TypedValue.of(name, map.getObject(name)));
                }
            }
            JmsEnvelope envelope = new JmsEnvelope(
                    destination,
                    delivery,
                    body(sent),
                    sent.getJMSCorrelationID(),
                    sent.getJMSCorrelationID() == null ? sent.getJMSCorrelationIDAsBytes() : null,
                    sent.getJMSType(),
                    sent.getJMSReplyTo() == null ? null : StoredDestination.of(sent.getJMSReplyTo()),
                    properties.entrySet().stream()
                            .map(entry -> TypedValue.of(entry.getKey(), entry.getValue()))
                            .toList(),
                    entries);
            String group = sent.getStringProperty(GROUP);
            long lane = Message.lane(
                    destination.name(), Objects.requireNonNullElse(group, "").getBytes(StandardCharsets.UTF_8));
            return new Message(
                    id, channel, destination.name(), group, lane, Json.wire().write(envelope), payload(sent));
        } catch (JMSException e) {
            throw JmsUtils.convertJmsAccessException(e);
        }
    }

    private static List<String> names(Enumeration<?> names) {
        return Collections.list(names).stream().map(Object::toString).toList();
    }

    private static Body body(jakarta.jms.Message sent) {
        if (sent instanceof StreamMessage) {
            throw Outbox.refusal("the outbox cannot store a StreamMessage. Use a BytesMessage");
        }
        if (sent instanceof TextMessage) {
            return Body.TEXT;
        }
        if (sent instanceof BytesMessage) {
            return Body.BYTES;
        }
        if (sent instanceof MapMessage) {
            return Body.MAP;
        }
        return sent instanceof ObjectMessage ? Body.OBJECT : Body.NONE;
    }

    private static byte @Nullable [] payload(jakarta.jms.Message sent) throws JMSException {
        if (sent instanceof TextMessage text) {
            return text.getText() == null ? null : text.getText().getBytes(StandardCharsets.UTF_8);
        }
        if (sent instanceof ObjectMessage object) {
            return SerializationUtils.serialize(object.getObject());
        }
        return sent instanceof BytesMessage ? sent.getBody(byte[].class) : null;
    }

    /** Creates the provider's message. It skips the properties that the provider rejects, as Spring's header mapper does. */
    jakarta.jms.Message create(
            Session session,
            DestinationResolver resolver,
            byte @Nullable [] payload,
            BiConsumer<String, Exception> onSkipped)
            throws JMSException, IOException {
        jakarta.jms.Message message = switch (body) {
            case NONE -> session.createMessage();
            case TEXT ->
                session.createTextMessage(payload == null ? null : new String(payload, StandardCharsets.UTF_8));
            case BYTES -> session.createBytesMessage();
            case MAP -> session.createMapMessage();
            case OBJECT -> session.createObjectMessage(payload == null ? null : deserialize(payload));
        };
        if (message instanceof BytesMessage bytes && payload != null) {
            bytes.writeBytes(payload);
        }
        for (TypedValue entry : entries) {
            ((MapMessage) message).setObject(entry.name(), entry.value());
        }
        for (TypedValue property : properties) {
            try {
                message.setObjectProperty(property.name(), property.value());
            } catch (JMSException | RuntimeException e) {
                onSkipped.accept(property.name(), e);
            }
        }
        if (correlationId != null) {
            message.setJMSCorrelationID(correlationId);
        }
        if (correlationBytes != null) {
            message.setJMSCorrelationIDAsBytes(correlationBytes);
        }
        if (type != null) {
            message.setJMSType(type);
        }
        if (replyTo != null) {
            message.setJMSReplyTo(replyTo.resolve(session, resolver));
        }
        return message;
    }

    /** The JMS API takes no serialized form. The JVM's serialization filter applies. */
    @SuppressWarnings("BanSerializableRead")
    private static Serializable deserialize(byte[] payload) throws IOException {
        return (Serializable)
                new DefaultDeserializer(ClassUtils.getDefaultClassLoader()).deserializeFromByteArray(payload);
    }
}
