package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.outbox.OutboxHeaders;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jms.core.JmsClient;
import org.springframework.jms.core.JmsMessagingTemplate;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Sends through an embedded Artemis, with plain JDBC transactions. */
@SpringBootTest(properties = "spring.autoconfigure.exclude=" + Shop.JPA)
@ConcordatTest
@DirtiesContext
@Tag("slow")
class JmsIT {

    private static final Database DATABASE = PostgresServer.shared().createDatabase();
    private static final EmbeddedActiveMQ BROKER = new EmbeddedActiveMQ();

    private final String queue = "q-" + UUID.randomUUID();

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private Shop.Work work;

    @Autowired
    private JmsTemplate jms;

    @Autowired
    private JdbcClient jdbc;

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        Shop.use(DATABASE, registry);
        registry.add("spring.jms.template.receive-timeout", () -> "30s");
    }

    @BeforeAll
    static void startBroker() throws Exception {
        BROKER.setConfiguration(new ConfigurationImpl()
                        .setPersistenceEnabled(false)
                        .setSecurityEnabled(false)
                        .setJMXManagementEnabled(false)
                        .addAcceptorConfiguration("in-vm", "vm://0"))
                .start();
        BROKER.getActiveMQServer().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
            @Override
            public void beforeSend(
                    ServerSession session,
                    Transaction transaction,
                    org.apache.activemq.artemis.api.core.Message message,
                    boolean direct,
                    boolean noAutoCreate)
                    throws ActiveMQException {
                if (message.getAddress().equals("forbidden")) {
                    throw new ActiveMQSecurityException("not allowed");
                }
            }
        });
    }

    @AfterAll
    static void stopBroker() throws Exception {
        BROKER.stop();
    }

    @Test
    void keepsBodyPropertiesAndHeaders() throws JMSException {
        work.both(() -> {
            jms.convertAndSend(queue, "text", message -> {
                message.setLongProperty("amount", 7);
                message.setJMSCorrelationID("order-1");
                return message;
            });
            jms.convertAndSend(queue, new byte[] {1, 2});
            jms.convertAndSend(queue, Map.of("count", (short) 3));
            jms.convertAndSend(queue, Duration.ofSeconds(4));
        });

        Message first = Objects.requireNonNull(jms.receive(queue));
        assertThat(first.getBody(String.class)).isEqualTo("text");
        assertThat(first.getObjectProperty("amount")).isEqualTo(7L);
        assertThat(first.getJMSCorrelationID()).isEqualTo("order-1");
        assertThat(first.getStringProperty("traceparent")).isEqualTo(Shop.TRACE);
        assertThat(first.getStringProperty(OutboxHeaders.MESSAGE_ID)).endsWith(":0:1");
        assertThat(jms.receiveAndConvert(queue)).isEqualTo(new byte[] {1, 2});
        assertThat(jms.receiveAndConvert(queue)).isEqualTo(Map.of("count", (short) 3));
        assertThat(jms.receiveAndConvert(queue)).isEqualTo(Duration.ofSeconds(4));
    }

    @Test
    void publishesNothingOfAnAbortedTransaction(
            @Autowired JmsClient client, @Autowired JmsMessagingTemplate messaging) {
        Consumer<String> sendAll = text -> work.both(() -> {
            jms.send(queue, session -> session.createTextMessage(text));
            messaging.convertAndSend(queue, text);
            client.destination(queue).send(text);
            client.destination(queue).withPriority(4).send(text);
        });
        concordat.abortNextCommit();

        assertThatThrownBy(() -> sendAll.accept("aborted")).isInstanceOf(GlobalTransactionAbortedException.class);
        sendAll.accept("committed");

        assertThat(Stream.generate(() -> jms.receiveAndConvert(queue)).limit(4)).containsOnly("committed");
        assertThat(concordat.publishedMessages()).hasSize(4);
    }

    @Test
    void keepsTheOptionsOfAJmsClient(@Autowired JmsClient client) throws JMSException {
        long start = System.currentTimeMillis();
        work.both(() -> client.destination(queue)
                .withPriority(7)
                .withTimeToLive(600_000)
                .withDeliveryDelay(200)
                .withDeliveryPersistent(false)
                .send("text"));

        Message received = Objects.requireNonNull(jms.receive(queue));
        assertThat(received.getStringProperty(OutboxHeaders.MESSAGE_ID)).isNotNull();
        assertThat(received.getJMSPriority()).isEqualTo(7);
        assertThat(received.getJMSExpiration() - 600_000).isBetween(start, System.currentTimeMillis());
        assertThat(received.getJMSDeliveryTime()).isGreaterThanOrEqualTo(start + 200);
        assertThat(received.getJMSDeliveryMode()).isEqualTo(DeliveryMode.NON_PERSISTENT);
    }

    @Test
    void rejectsAJmsClientThatBypassesTheOutbox(@Autowired JmsClient client, @Autowired ConnectionFactory factory) {
        // With an option, the client copies the template. Outside a transaction, that copy is connected to the broker.
        for (JmsClient.OperationSpec direct : List.of(
                JmsClient.create(factory).destination(queue),
                client.destination(queue).withPriority(7))) {
            assertThatThrownBy(() -> work.both(() -> {
                        client.destination(queue).withPriority(7).send("stored");
                        direct.send("direct");
                    }))
                    .hasMessageContaining("bypass the outbox");
        }
        work.both(() -> client.destination(queue).send("committed"));

        assertThat(jms.receiveAndConvert(queue)).isEqualTo("committed");
    }

    @Test
    void producerHasTheDefaultsOfJms() {
        work.both(() -> {
            Boolean disabled = jms.execute(
                    queue,
                    (session, producer) -> producer.getDisableMessageID() || producer.getDisableMessageTimestamp());
            assertThat(disabled).isFalse();
        });
    }

    @Test
    void rejectsRequestReply() {
        assertThatThrownBy(() -> work.both(() -> jms.sendAndReceive(queue, session -> session.createTextMessage("?"))))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("sendAndReceive");
    }

    @Test
    void undeliverableMessageHoldsUpOnlyItsDestination() {
        work.both(() -> {
            jms.convertAndSend(queue, "1");
            jms.convertAndSend("forbidden", "stuck");
            jms.convertAndSend(queue, "2");
        });

        assertThat(jms.receiveAndConvert(queue)).isEqualTo("1");
        assertThat(jms.receiveAndConvert(queue)).isEqualTo("2");
        await().untilAsserted(
                        () -> assertThat(jdbc.sql("select concat(destination, ': ', last_error) from concordat_outbox")
                                        .query(String.class)
                                        .list())
                                .singleElement()
                                .asString()
                                .startsWith("forbidden: ")
                                .contains("Exception"));
        jdbc.sql("delete from concordat_outbox").update();
    }

    @Test
    void commitsWhileTheBrokerIsDownAndPublishesLater() throws Exception {
        BROKER.stop();
        try {
            List.of("1", "2").forEach(text -> work.both(() -> jms.convertAndSend(queue, text)));
            await().atMost(OutboxCases.TIMEOUT)
                    .until(() -> jdbc.sql("select count(last_error) from concordat_outbox")
                                    .query(Integer.class)
                                    .single()
                            > 0);
        } finally {
            startBroker();
        }

        await().atMost(OutboxCases.TIMEOUT)
                .until(() -> concordat.publishedMessages().size() == 2);
        assertThat(jms.receiveAndConvert(queue)).isEqualTo("1");
        assertThat(jms.receiveAndConvert(queue)).isEqualTo("2");
    }
}
