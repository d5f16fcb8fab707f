package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.test.PublishedMessage;
import dev.concordat.verification.outbox.JmsBrokers.JmsProvider;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.connection.JmsTransactionManager;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.support.QosSettings;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the outbox against Artemis and ActiveMQ Classic. */
@Tag("campaign")
class JmsProvidersIT extends BrokerCases {

    @AutoClose
    private static final JmsBrokers BROKERS = new JmsBrokers();

    @AutoClose("stop")
    private final JmsPoolConnectionFactory pool = new JmsPoolConnectionFactory();

    /** Has both types, like the destinations of RabbitMQ's JMS client. */
    public record AmbiguousTopic(String getTopicName, String getQueueName, boolean isQueue) implements Queue, Topic {}

    @ParameterizedTest
    @CsvSource({"ARTEMIS,false", "ARTEMIS,true", "CLASSIC,false", "CLASSIC,true"})
    void matchesADirectSend(JmsProvider provider, boolean withOptions) throws Exception {
        JmsTemplate jms = template(provider);
        if (withOptions) {
            jms.setQosSettings(new QosSettings(DeliveryMode.NON_PERSISTENT, 7, 600_000));
            jms.setSessionTransacted(true);
            jms.setPubSubDomain(true);
            jms.setMessageIdEnabled(false);
            jms.setMessageTimestampEnabled(false);
        }
        try (Connection connection = BROKERS.factory(provider, true).createConnection()) {
            JmsSubject subject = new JmsSubject(jms, connection.createSession(false, Session.AUTO_ACKNOWLEDGE), name);
            connection.start();
            Differential.compare(this, subject);
        }
    }

    @ParameterizedTest
    @CsvSource({"ARTEMIS,false", "ARTEMIS,true", "CLASSIC,false", "CLASSIC,true"})
    void keepsARejectedMessageThatADirectSendWouldNotWaitFor(JmsProvider provider, boolean persistent) {
        ConnectionFactory factory = BROKERS.factory(provider, false);
        pool.setConnectionFactory(factory);
        JmsTemplate jms = template(persistent ? pool : new CachingConnectionFactory(factory));
        jms.setExplicitQosEnabled(true);
        jms.setDeliveryPersistent(persistent);
        BROKERS.forbidden.add(name);

        work.both(() -> jms.convertAndSend(name, "kept"));
        eventually().until(() -> !errors().isEmpty());
        BROKERS.forbidden.remove(name);

        awaitRows(0);
        assertThat(jms.receiveAndConvert(name)).isEqualTo("kept");
    }

    @ParameterizedTest
    @EnumSource
    void fullQueueHoldsUpOnlyItself(JmsProvider provider) {
        JmsTemplate jms = template(provider);
        String small = "small." + name;
        work.both(() -> numbers(40).forEach(number -> jms.convertAndSend(small, number + " ".repeat(10_000))));
        eventually()
                .untilAsserted(
                        () -> assertThat(errors()).singleElement().asString().contains("may be full"));

        work.both(() -> jms.convertAndSend(name, "passes"));

        assertThat(jms.receiveAndConvert(name)).isEqualTo("passes");
        assertThat(Stream.generate(() ->
                                String.valueOf(jms.receiveAndConvert(small)).trim())
                        .limit(40))
                .isEqualTo(numbers(40));
        awaitRows(0);
    }

    @Test
    void withholdsWhatATransactedSessionRollsBack() {
        JmsTemplate jms = template(JmsProvider.ARTEMIS);
        jms.setSessionTransacted(true);

        work.global(() -> assertThatThrownBy(() -> jms.execute(name, (session, producer) -> {
                    producer.send(session.createTextMessage("rolled back"));
                    session.rollback();
                    producer.send(session.createTextMessage("committed"));
                    session.commit();
                    producer.send(session.createTextMessage("abandoned"));
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed"));

        assertThat(concordat.publishedMessages())
                .extracting(PublishedMessage::text)
                .containsExactly("committed");
    }

    @Test
    void rejectsAManagerOrTemplateThatIsNotABean() {
        JmsTemplate jms = template(JmsProvider.CLASSIC);
        ConnectionFactory factory = Objects.requireNonNull(jms.getConnectionFactory());
        TransactionTemplate transaction = new TransactionTemplate(new JmsTransactionManager(factory));

        assertThatThrownBy(() -> work.global(
                        () -> transaction.executeWithoutResult(status -> jms.convertAndSend(name, "untracked"))))
                .hasMessageContaining("Declare the manager as a bean");
        assertThatThrownBy(() -> work.global(() -> new JmsTemplate(factory).convertAndSend(name, "direct")))
                .hasMessageContainingAll(
                        "JmsTemplate.convertAndSend", getClass().getName(), "bypass the outbox");
        work.global(() -> jms.convertAndSend(name, "captured"));

        assertThat(jms.receiveAndConvert(name)).isEqualTo("captured");
    }

    @ParameterizedTest
    @EnumSource
    void rejectsOnlyTheSendsOfATemplateThatIsNotABean(JmsProvider provider) {
        JmsTemplate captured = template(BROKERS.factory(provider, true));
        JmsTemplate direct = new JmsTemplate(Objects.requireNonNull(captured.getConnectionFactory()));
        direct.convertAndSend(name, "outside");

        work.global(() -> captured.convertAndSend(name, Objects.requireNonNull(captured.receiveAndConvert(name))));

        assertThatThrownBy(() -> work.both(() -> direct.convertAndSend(name, "direct")))
                .hasMessageContainingAll("JmsTemplate.convertAndSend", "bypass the outbox");
    }

    @Test
    void rejectsADirectSendThroughAFactoryOfAnyClass() {
        ConnectionFactory target = BROKERS.factory(JmsProvider.CLASSIC, true);
        ConnectionFactory unknown = (ConnectionFactory) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ConnectionFactory.class},
                (proxy, method, arguments) -> method.invoke(target, arguments));
        JmsTemplate direct = new JmsTemplate(bean(unknown));
        direct.setReceiveTimeout(TIMEOUT.toMillis());

        assertThatThrownBy(() -> work.both(() -> direct.convertAndSend(name, "direct")))
                .hasMessageContaining("bypass the outbox");
        direct.convertAndSend(name, "outside");

        assertThat(direct.receiveAndConvert(name)).isEqualTo("outside");
    }

    @Test
    void followsAJmsTransactionManagerWithoutAWarning(CapturedOutput output) {
        JmsTemplate jms = template(JmsProvider.CLASSIC);
        TransactionTemplate transaction = new TransactionTemplate(
                bean(new JmsTransactionManager(Objects.requireNonNull(jms.getConnectionFactory()))));

        work.global(() -> {
            transaction.executeWithoutResult(status -> {
                jms.convertAndSend(name, "rolled back");
                status.setRollbackOnly();
            });
            transaction.executeWithoutResult(status -> jms.convertAndSend(name, "committed"));
        });

        assertThat(concordat.publishedMessages())
                .extracting(PublishedMessage::text)
                .containsExactly("committed");
        assertThat(output).doesNotContain("bypass the outbox");
    }

    @Test
    void publishesToATopicThatIsAlsoAQueue() throws JMSException {
        JmsTemplate jms = template(JmsProvider.CLASSIC);
        try (Connection connection = BROKERS.factory(JmsProvider.CLASSIC, true).createConnection()) {
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageConsumer subscriber = session.createConsumer(session.createTopic(name));
            connection.start();

            work.both(() -> jms.convertAndSend(new AmbiguousTopic(name, name, false), "event"));

            assertThat(subscriber.receive(TIMEOUT.toMillis())).isInstanceOf(TextMessage.class);
        }
    }

    private JmsTemplate template(JmsProvider provider) {
        return template(new CachingConnectionFactory(BROKERS.factory(provider, true)));
    }

    private JmsTemplate template(ConnectionFactory factory) {
        JmsTemplate jms = new JmsTemplate(bean(factory));
        jms.setReceiveTimeout(TIMEOUT.toMillis());
        return bean(jms);
    }
}
