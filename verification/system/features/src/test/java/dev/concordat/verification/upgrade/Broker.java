package dev.concordat.verification.upgrade;

import dev.concordat.outbox.OutboxHeaders;
import dev.concordat.verification.support.Ports;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;

/** An Artemis broker, and a consumer of the services' queue that drops duplicates by their id. */
final class Broker implements AutoCloseable {

    private final String url = "tcp://127.0.0.1:" + Ports.free();
    private final EmbeddedActiveMQ server = new EmbeddedActiveMQ();
    private final ActiveMQConnectionFactory connections = new ActiveMQConnectionFactory(url);
    private final JMSContext session;
    private final JMSConsumer consumer;
    private final Map<String, String> bodiesById = new HashMap<>();

    Broker() throws Exception {
        ConfigurationImpl settings = new ConfigurationImpl()
                .setPersistenceEnabled(false)
                .setSecurityEnabled(false)
                .setJMXManagementEnabled(false);
        settings.setMaxDiskUsage(-1);
        server.setConfiguration(settings.addAcceptorConfiguration("tcp", url)).start();
        session = connections.createContext();
        consumer = session.createConsumer(session.createQueue(LedgerService.QUEUE));
    }

    String url() {
        return url;
    }

    /** Returns the bodies of all messages so far. */
    List<String> received() throws JMSException {
        for (Message message = consumer.receiveNoWait(); message != null; message = consumer.receiveNoWait()) {
            String id = Objects.requireNonNull(
                    message.getStringProperty(OutboxHeaders.MESSAGE_ID), "it bypassed the outbox");
            bodiesById.put(id, message.getBody(String.class));
        }
        return List.copyOf(bodiesById.values());
    }

    @Override
    public void close() {
        session.close();
        connections.close();
        try {
            server.stop();
        } catch (Exception e) {
            throw new IllegalStateException("the broker did not stop", e);
        }
    }
}
