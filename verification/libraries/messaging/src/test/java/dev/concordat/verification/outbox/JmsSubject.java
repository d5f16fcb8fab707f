package dev.concordat.verification.outbox;

import static dev.concordat.verification.outbox.Differential.bytes;
import static dev.concordat.verification.outbox.Differential.describe;
import static dev.concordat.verification.outbox.Differential.pick;
import static dev.concordat.verification.outbox.Differential.primitive;
import static dev.concordat.verification.outbox.Differential.text;

import jakarta.jms.BytesMessage;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.springframework.jms.core.JmsMessagingTemplate;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.core.MessageCreator;
import org.springframework.jms.support.converter.SimpleMessageConverter;

/** Generates JMS messages for a queue, a topic and a temporary queue. */
final class JmsSubject implements Differential.Subject {

    private final JmsTemplate jms;
    private final String name;
    private final List<Destination> destinations;
    private final List<Message> received = new CopyOnWriteArrayList<>();

    JmsSubject(JmsTemplate jms, Session session, String name) throws JMSException {
        this.jms = jms;
        this.name = name;
        destinations = List.of(
                session.createQueue(name), session.createTopic(name + ".topic"), session.createTemporaryQueue());
        for (Destination destination : destinations) {
            session.createConsumer(destination).setMessageListener(received::add);
        }
    }

    @Override
    public String send(Random random) throws JMSException {
        String byName = jms.isPubSubDomain() ? name + ".topic" : name;
        if (random.nextInt(4) == 0) {
            new JmsMessagingTemplate(jms)
                    .convertAndSend(
                            byName,
                            text(random),
                            Map.of(
                                    "x-request-id",
                                    text(random),
                                    "AND",
                                    1,
                                    "plain",
                                    primitive(random),
                                    "unsupported",
                                    List.of(1)));
            return "sent";
        }
        List<Message> sent = new ArrayList<>();
        MessageCreator creator = session -> {
            sent.add(withHeaders(body(session, random), random));
            return sent.get(0);
        };
        if (random.nextBoolean()) {
            jms.send(byName, creator);
        } else {
            jms.send(pick(random, destinations), creator);
        }
        Message message = sent.get(0);
        List<Callable<?>> reads = List.of(
                () -> message.getBooleanProperty("p1"),
                () -> message.getIntProperty("p1"),
                () -> message.getLongProperty("p1"),
                () -> message.getDoubleProperty("p1"),
                () -> message.getStringProperty("p1"),
                () -> !jms.isMessageIdEnabled() || message.getJMSMessageID().startsWith("ID:"),
                message::getJMSPriority,
                message::getJMSDeliveryMode,
                () -> describeDestination(message.getJMSDestination()));
        return reads.stream().map(JmsSubject::read).toList().toString();
    }

    private static Message body(Session session, Random random) throws JMSException {
        return switch (random.nextInt(5)) {
            case 0 -> session.createMessage();
            case 1 -> session.createTextMessage(random.nextInt(4) == 0 ? null : text(random));
            case 2 -> session.createObjectMessage(text(random));
            case 3 -> {
                BytesMessage message = session.createBytesMessage();
                message.writeBytes(bytes(random));
                if (random.nextBoolean()) {
                    message.writeLong(random.nextLong());
                }
                yield message;
            }
            default -> {
                MapMessage message = session.createMapMessage();
                message.setObject(text(random), primitive(random));
                message.setBytes("bytes", bytes(random));
                message.setChar("char", 'ü');
                yield message;
            }
        };
    }

    private Message withHeaders(Message message, Random random) throws JMSException {
        for (int i = random.nextInt(4); i > 0; i--) {
            message.setObjectProperty("p" + i, primitive(random));
        }
        switch (random.nextInt(6)) {
            case 0 -> message.setJMSCorrelationID(text(random));
            case 1 -> message.setJMSCorrelationIDAsBytes(new byte[] {1, 2, 3});
            case 2 -> message.setJMSType(text(random));
            case 3 -> message.setStringProperty("JMSXGroupID", "g" + text(random));
            default -> message.setJMSReplyTo(pick(random, destinations));
        }
        return message;
    }

    @Override
    public List<String> receive(int expected) {
        BrokerCases.eventually().until(() -> received.size() >= expected);
        List<String> described =
                received.stream().map(JmsSubject::describeMessage).toList();
        received.clear();
        return described;
    }

    private static String describeMessage(Message message) {
        List<Callable<?>> reads = List.of(
                () -> describeDestination(message.getJMSDestination()),
                () -> message.getClass().getSimpleName(),
                () -> content(message),
                () -> properties(message),
                message::getJMSCorrelationID,
                message::getJMSCorrelationIDAsBytes,
                message::getJMSType,
                () -> describeDestination(message.getJMSReplyTo()),
                message::getJMSPriority,
                message::getJMSDeliveryMode,
                () -> message.getJMSExpiration() > 0,
                () -> message.getJMSTimestamp() > 0,
                () -> message.getJMSMessageID() != null);
        return reads.stream().map(JmsSubject::read).toList().toString();
    }

    private static @Nullable Object content(Message message) throws JMSException {
        Object content = new SimpleMessageConverter().fromMessage(message);
        return content instanceof Message ? null : content;
    }

    private static Map<String, Object> properties(Message message) throws JMSException {
        Map<String, Object> properties = new HashMap<>();
        for (Object property : Collections.list((Enumeration<?>) message.getPropertyNames())) {
            properties.put(property.toString(), message.getObjectProperty(property.toString()));
        }
        // Spring's header differs between any two messages.
        properties.remove("timestamp");
        return properties;
    }

    private static String describeDestination(@Nullable Destination destination) throws JMSException {
        return destination instanceof Queue queue
                ? "queue " + queue.getQueueName()
                : destination instanceof Topic topic ? "topic " + topic.getTopicName() : "none";
    }

    private static String read(Callable<?> getter) {
        try {
            return describe(getter.call());
        } catch (Exception e) {
            return e.getClass().getSimpleName();
        }
    }
}
