package dev.concordat.outbox.internal.jms;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.support.destination.DestinationResolver;

/**
 * Publishes through a template's connection factory. The session is not transacted: Artemis commits a transaction even if it has
 * rejected one of its sends, whereas a blocking send waits for the broker's response.
 */
final class JmsChannel implements Channel {

    private static final Logger LOG = LoggerFactory.getLogger(JmsChannel.class);
    private static final int MAX_WARNINGS = 100;

    private final Set<String> skipped = ConcurrentHashMap.newKeySet();
    private final String name;
    private final JmsTemplate template;

    JmsChannel(String name, JmsTemplate template) {
        this.name = name;
        this.template = template;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void publish(List<Message> messages, Receipts receipts) throws JMSException {
        ConnectionFactory factory = Objects.requireNonNull(template.getConnectionFactory());
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
                MessageProducer producer = BlockingProducers.create(session)) {
            if (!template.isMessageIdEnabled()) {
                producer.setDisableMessageID(true);
            }
            if (!template.isMessageTimestampEnabled()) {
                producer.setDisableMessageTimestamp(true);
            }
            Map<StoredDestination, Destination> resolved = new HashMap<>();
            for (Message message : messages) {
                if (Thread.currentThread().isInterrupted() || !factory.equals(template.getConnectionFactory())) {
                    return;
                }
                if (receipts.isBlocked(message)) {
                    continue;
                }
                try {
                    send(session, producer, message, resolved);
                    receipts.markAcknowledged(message);
                } catch (JMSException | IOException | RuntimeException e) {
                    receipts.markFailed(message, Receipts.describe(e));
                }
            }
        }
    }

    private void send(
            Session session, MessageProducer producer, Message message, Map<StoredDestination, Destination> resolved)
            throws JMSException, IOException {
        DestinationResolver resolver = template.getDestinationResolver();
        JmsEnvelope envelope = JmsEnvelope.of(message);
        if (!resolved.containsKey(envelope.destination())) {
            resolved.put(envelope.destination(), envelope.destination().resolve(session, resolver));
        }
        JmsEnvelope.Delivery delivery = envelope.delivery();
        // A provider without delivery delays, such as ActiveMQ Classic, throws from both accessors.
        if (delivery.delay() > 0) {
            producer.setDeliveryDelay(delivery.delay());
        }
        try {
            producer.send(
                    resolved.get(envelope.destination()),
                    envelope.create(session, resolver, message.payload(), this::reportSkipped),
                    delivery.mode(),
                    delivery.priority(),
                    delivery.timeToLive());
        } finally {
            if (delivery.delay() > 0) {
                producer.setDeliveryDelay(0);
            }
        }
    }

    private void reportSkipped(String property, Exception rejection) {
        if (skipped.size() < MAX_WARNINGS && skipped.add(property)) {
            LOG.warn(
                    "The JMS provider rejects a property, so messages are published without it, channel={}, property={}, problem={}",
                    name,
                    property,
                    rejection.toString());
        }
    }

    @Override
    public Map<String, String> headers(Message message) {
        Map<String, String> headers = new LinkedHashMap<>();
        JmsEnvelope.of(message).properties().forEach(property -> headers.put(property.name(), property.text()));
        return headers;
    }
}
