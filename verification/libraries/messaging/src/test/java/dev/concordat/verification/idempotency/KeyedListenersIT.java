package dev.concordat.verification.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoMoreInteractions;

import com.rabbitmq.client.Channel;
import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.outbox.Kafka;
import dev.concordat.verification.outbox.Shop;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.adapter.ConsumerRecordMetadata;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.Transactional;

/** Redelivers messages to listeners with idempotency keys. The keys are in a second database, whose pool has no default settings. */
@SpringBootTest(
        classes = Shop.class,
        properties = {
            "spring.autoconfigure.exclude=" + Shop.JPA,
            "spring.artemis.broker-url=" + KeyedListenersIT.JMS_URL,
            "spring.kafka.listener.ack-mode=manual-immediate",
            "spring.kafka.consumer.auto-offset-reset=earliest",
            "spring.kafka.consumer.fetch-max-wait=50ms",
            "concordat.one-phase-commit=true",
            "concordat.idempotency.data-source=keys"
        })
@ActiveProfiles("consumer")
@ConcordatTest
@DirtiesContext
@Import({KeyedListenersIT.Infrastructure.class, KeyedListenersIT.Listeners.class})
@Tag("slow")
class KeyedListenersIT {

    static final String JMS_URL = "vm://79";

    private static final String ID = "concordat_message_id";
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final String key = UUID.randomUUID().toString();

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private JdbcTemplate jdbc;

    @Autowired
    private Listeners listeners;

    @DynamicPropertySource
    static void kafka(DynamicPropertyRegistry registry) {
        List.of("keyed-record", "keyed-message", "keyed-payload").forEach(topic -> Kafka.create(topic, Map.of()));
        registry.add("spring.kafka.bootstrap-servers", Kafka.BROKER::getBrokersAsString);
    }

    static class Infrastructure {
        @Bean
        @Primary
        DataSource orders() {
            return newPool();
        }

        @Bean
        DataSource keys() {
            HikariDataSource pool = newPool();
            pool.setAutoCommit(false);
            pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
            return pool;
        }

        private static HikariDataSource newPool() {
            Database database = PostgresServer.shared().createDatabase();
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(database.url());
            pool.setUsername(database.user());
            pool.setPassword(database.password());
            pool.setMaximumPoolSize(2);
            return pool;
        }

        @Bean(initMethod = "start", destroyMethod = "stop")
        EmbeddedActiveMQ artemis() throws Exception {
            return new EmbeddedActiveMQ()
                    .setConfiguration(new ConfigurationImpl()
                            .setPersistenceEnabled(false)
                            .setSecurityEnabled(false)
                            .setJMXManagementEnabled(false)
                            .setMaxDiskUsage(-1)
                            .addAcceptorConfiguration("vm", JMS_URL));
        }
    }

    @Transactional
    static class Listeners {
        private final JdbcTemplate jdbc;

        Listeners(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        private void ship(Object order) {
            jdbc.update("insert into shipments values (?)", order);
        }

        @KafkaListener(id = "keyed-record", topics = "keyed-record")
        @GlobalTransactional(idempotencyKey = "#record.headers().lastHeader('concordat_message_id').value()")
        public void onRecord(ConsumerRecord<String, String> record, Acknowledgment ack, Consumer<?, ?> consumer) {
            ship(record.value());
            ack.acknowledge();
        }

        @KafkaListener(id = "keyed-message", topics = "keyed-message")
        @GlobalTransactional(idempotencyKey = "#message.headers['concordat_message_id']")
        public void onMessage(Message<String> message, Acknowledgment ack) {
            ship(message.getPayload());
            ack.acknowledge();
        }

        @KafkaListener(id = "keyed-payload", topics = "keyed-payload")
        @GlobalTransactional(idempotencyKey = "'order:' + #id")
        public void onPayload(String order, @Header(ID) byte[] id, ConsumerRecordMetadata meta, Acknowledgment ack) {
            ship(order);
            ack.acknowledge();
        }

        @JmsListener(destination = "native")
        @GlobalTransactional(idempotencyKey = "#message.getStringProperty('concordat_message_id')")
        public void onNative(jakarta.jms.Message message) throws jakarta.jms.JMSException {
            ship(message.getBody(String.class));
        }

        @JmsListener(destination = "converted")
        @GlobalTransactional(idempotencyKey = "#headers['concordat_message_id']")
        public void onConverted(Message<String> message, @Headers Map<String, Object> headers) {
            ship(message.getPayload());
        }

        @GlobalTransactional(idempotencyKey = "#order")
        public void acknowledge(String order, Acknowledgment ack, boolean positive) {
            ship(order);
            if (positive) {
                ack.acknowledge();
            } else {
                ack.nack(Duration.ZERO);
            }
        }

        @GlobalTransactional(idempotencyKey = "#order")
        public void onRabbit(String order, Channel channel) throws IOException {
            ship(order);
            channel.basicQos(1);
            channel.basicAck(1, false);
        }
    }

    @BeforeEach
    void createTable() {
        jdbc.execute("create table if not exists shipments (item text)");
    }

    private List<?> shipments() {
        return jdbc.queryForList("select item from shipments where item = ?", key);
    }

    private void failThreeCommits() {
        concordat.abortNextCommit();
        concordat.loseNextCommitRequest();
        concordat.loseNextCommitResponse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"keyed-record", "keyed-message", "keyed-payload"})
    void kafkaDuplicatesAreSkippedAndAcknowledged(String topic, @Autowired KafkaTemplate<String, String> kafka) {
        failThreeCommits();
        for (int copy = 0; copy < 2; copy++) {
            ProducerRecord<String, String> record = new ProducerRecord<>(topic, key);
            record.headers().add(ID, key.getBytes(StandardCharsets.UTF_8));
            kafka.send(record).join();
        }

        try (Admin admin = Admin.create(Map.of("bootstrap.servers", Kafka.BROKER.getBrokersAsString()))) {
            await().atMost(LIMIT).untilAsserted(() -> {
                assertThat(admin.listConsumerGroupOffsets(topic)
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .values())
                        .extracting(OffsetAndMetadata::offset)
                        .containsExactly(2L);
                assertThat(shipments()).hasSize(1);
            });
        }
        assertThat(concordat.transactions()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"native", "converted"})
    void jmsDuplicatesAreSkipped(String name, @Autowired JmsTemplate jms, @Autowired EmbeddedActiveMQ artemis) {
        failThreeCommits();
        for (int copy = 0; copy < 2; copy++) {
            jms.convertAndSend(name, key, message -> {
                message.setStringProperty(ID, key);
                return message;
            });
        }

        await().atMost(LIMIT).untilAsserted(() -> {
            assertThat(artemis.getActiveMQServer().locateQueue(name).getMessagesAcknowledged())
                    .isEqualTo(2);
            assertThat(shipments()).hasSize(1);
        });
        assertThat(concordat.transactions()).hasSize(3);
    }

    @Test
    void abortedCallDoesNotAcknowledge() {
        AtomicInteger acknowledged = new AtomicInteger();
        concordat.abortNextCommit();

        assertThatThrownBy(() -> listeners.acknowledge(key, acknowledged::incrementAndGet, true))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        assertThat(acknowledged).hasValue(0);
    }

    @Test
    void rejectsOtherManualAcknowledgments() throws IOException {
        Acknowledgment ack = mock();
        Channel channel = mock();

        assertThatThrownBy(() -> listeners.acknowledge(key, ack, false)).hasMessageContaining("Acknowledgment.nack");
        assertThatThrownBy(() -> listeners.onRabbit(key, channel)).hasMessageContaining("Channel.basicAck");

        verify(channel).basicQos(1);
        verifyNoMoreInteractions(ack, channel);
        assertThat(shipments()).isEmpty();
    }

    @Test
    void differentKeysDoNotConflictInASerializablePool(
            @Autowired GlobalTransactionTemplate template,
            @Autowired Shop.Work work,
            @Autowired @Qualifier("keys") DataSource keys) {
        Runnable ship = () -> jdbc.update("insert into shipments values (?)", key);
        listeners.acknowledge(key, () -> {}, true);
        // PostgreSQL scans a table that it knows to be small, and so reads the rows of other calls.
        new JdbcTemplate(keys).execute("analyze concordat_idempotency; commit");
        concordat.holdPhaseTwo();

        for (int call = 0; call < 4; call++) {
            template.execute(
                    GlobalTransactionOptions.DEFAULTS
                            .withIdempotencyKey(key + call)
                            .withAwaitCompletion(Duration.ZERO),
                    transaction -> {
                        work.local(ship);
                        return "shipped";
                    });
        }
        concordat.releasePhaseTwo();

        await().atMost(LIMIT).untilAsserted(() -> assertThat(shipments()).hasSize(5));
    }
}
