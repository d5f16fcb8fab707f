package dev.concordat.outbox.internal.jms;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import jakarta.jms.Connection;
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
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.support.destination.DestinationResolver;

/**
 * Publishes through a template's connection factory. The session is not transacted: Artemis commits a transaction even if it has
 * rejected one of its sends, whereas a plain persistent send waits for the broker's response.
 */
final class JmsChannel implements Channel {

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
        try (Connection connection =
                        Objects.requireNonNull(template.getConnectionFactory()).createConnection();
                Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
                MessageProducer producer = session.createProducer(null)) {
            Map<StoredDestination, Destination> resolved = new HashMap<>();
            for (Message message : messages) {
                if (receipts.isBlocked(message) || Thread.currentThread().isInterrupted()) {
                    continue;
                }
                try {
                    send(session, producer, message, resolved);
                    receipts.acknowledged(message);
                } catch (JMSException | IOException | RuntimeException e) {
                    receipts.failed(message, Receipts.describe(e));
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
        if (delivery.delay() != producer.getDeliveryDelay()) {
            producer.setDeliveryDelay(delivery.delay());
        }
        producer.send(
                resolved.get(envelope.destination()),
                envelope.create(session, resolver, message.payload()),
                delivery.mode(),
                delivery.priority(),
                delivery.timeToLive());
    }

    @Override
    public Map<String, String> headers(Message message) {
        Map<String, String> headers = new LinkedHashMap<>();
        JmsEnvelope.of(message).properties().forEach(property -> headers.put(property.name(), property.text()));
        return headers;
    }
}
