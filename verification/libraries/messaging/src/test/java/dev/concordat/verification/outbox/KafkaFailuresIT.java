package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.transaction.context.OutboxCapture;
import dev.concordat.verification.support.Ports;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.test.KafkaClusterTestKit;
import org.apache.kafka.common.test.TestKitNodes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tests that a record which Kafka does not take affects only its key. */
@Tag("slow")
class KafkaFailuresIT extends BrokerCases {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaFailuresIT.class);
    private static final int BACKLOG = 20_000;

    private final AtomicReference<String> servers = new AtomicReference<>(Kafka.BROKER.getBrokersAsString());
    private DefaultKafkaProducerFactory<String, String> factory;
    private KafkaTemplate<String, String> kafka;

    @BeforeEach
    void createTemplate() {
        factory = new DefaultKafkaProducerFactory<>(Map.of(), new StringSerializer(), new StringSerializer());
        factory.setBootstrapServersSupplier(() -> Objects.requireNonNull(servers.get()));
        kafka = new KafkaTemplate<>(bean(factory));
    }

    @ParameterizedTest
    @ValueSource(strings = {"no key", "too large", "missing partition"})
    void badRecordNeitherReordersNorRepeatsItsNeighbours(String fault) {
        Kafka.create(name, Map.of("cleanup.policy", "compact", "max.message.bytes", "4000"));
        List<String> values = numbers(120);
        work.both(() -> values.forEach(value -> {
            if (value.equals("8")) {
                send(
                        name,
                        fault.equals("missing partition") ? 7 : null,
                        fault.equals("no key") ? null : "bad",
                        "x".repeat(fault.equals("too large") ? 5_000 : 1));
            }
            send(name, null, "key" + Integer.parseInt(value) % 12, value);
        }));

        awaitRows(1);
        awaitRetries();
        discardRows();
        List<String> received = Kafka.values(name);
        assertThat(received).containsExactlyInAnyOrderElementsOf(values);
        assertThat(received.stream()
                        .map(Integer::valueOf)
                        .collect(Collectors.groupingBy(value -> value % 12))
                        .values())
                .allSatisfy(keyValues -> assertThat(keyValues).isSorted());
    }

    @Test
    void followsTheFactoryToOtherBrokers() {
        Kafka.create(name, Map.of());
        work.both(() -> send(name, null, "key", "1"));
        awaitRows(0);

        servers.set("127.0.0.1:" + Ports.free());
        factory.reset();
        work.both(() -> send(name, null, "key", "2"));
        eventually().until(() -> !errors().isEmpty() || Kafka.values(name).size() > 1);
        assertThat(Kafka.values(name)).containsExactly("1");

        servers.set(Kafka.BROKER.getBrokersAsString());
        awaitRows(0);
        assertThat(Kafka.values(name)).containsExactly("1", "2");
    }

    @Test
    void transactionalProducerCausesNoWarning(CapturedOutput output) {
        Kafka.create(name, Map.of());
        factory.setTransactionIdPrefix(name);

        work.both(() -> {
            new KafkaTemplate<>(factory).send(name, "stored").join();
            assertThat(TransactionSynchronizationManager.getSynchronizations())
                    .filteredOn(OutboxCapture::covers)
                    .hasSize(1);
        });

        awaitRows(0);
        assertThat(output).doesNotContain("non-JDBC resource");
        assertThat(Kafka.values(name)).containsExactly("stored");
    }

    @Test
    void rejectsAPlainProducer() {
        Kafka.create(name, Map.of());
        try (var producer = bean(new KafkaProducer<>(
                factory.getConfigurationProperties(), new StringSerializer(), new StringSerializer()))) {
            assertThatThrownBy(() -> work.both(() -> assertThat(producer.send(new ProducerRecord<>(name, "direct")))
                            .isNotNull()))
                    .hasMessageContainingAll("KafkaProducer.send", "bypass the outbox");
            assertThatThrownBy(CompletableFuture.runAsync(
                            () -> assertThat(producer.send(new ProducerRecord<>(name, "direct")))
                                    .isNotNull())::join)
                    .hasMessageContaining("Rejected a message at");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing topic", "missing topics", "no key", "missing partition"})
    @Tag("campaign")
    void healthyRecordsPassABacklog(String fault) {
        Kafka.create(name, Map.of("cleanup.policy", "compact"));
        assertHealthyRecordsPass(fault, key -> {
            switch (fault) {
                case "missing topic" -> send(name + "-missing", null, key, "bad");
                case "missing topics" -> send(name + "-" + Integer.parseInt(key) % 100, null, key, "bad");
                case "no key" -> send(name, null, null, "bad");
                default -> send(name, 7, key, "bad");
            }
        });
        discardRows();
        assertThat(Kafka.values(name)).containsExactly("healthy", "healthy", "healthy");
    }

    @Test
    @Tag("campaign")
    void healthyRecordsPassAPartitionWithoutALeader() throws Exception {
        // Spring's embedded cluster has a controller per broker, and a second controller can fail while it starts.
        TestKitNodes nodes = new TestKitNodes.Builder()
                .setCombined(true)
                .setNumControllerNodes(1)
                .setNumBrokerNodes(2)
                .build();
        try (KafkaClusterTestKit cluster = new KafkaClusterTestKit.Builder(nodes)
                .setConfigProp("controlled.shutdown.enable", "false")
                .setConfigProp("log.cleaner.enable", "false")
                .build()) {
            cluster.format();
            cluster.startup();
            cluster.waitForReadyBrokers();
            try (Admin admin = cluster.admin()) {
                admin.createTopics(List.of(
                                new NewTopic(name, Map.of(0, List.of(0), 1, List.of(1))),
                                new NewTopic(name + "-other", Map.of(0, List.of(0)))))
                        .all()
                        .get();
            }
            servers.set(cluster.bootstrapServers());
            var second = Objects.requireNonNull(cluster.brokers().get(1));
            second.shutdown();
            second.awaitShutdown();

            assertHealthyRecordsPass("no leader", key -> send(name, 1, key, "waits"));

            discardRows();
        }
    }

    /** Logs the delays, which depend on the machine. */
    private void assertHealthyRecordsPass(String fault, Consumer<String> sendBad) {
        String other = fault.equals("no leader") ? name + "-other" : Kafka.newTopic();
        work.both(() -> numbers(BACKLOG).forEach(sendBad));
        for (String topic : List.of(other, name, other, name, name)) {
            work.both(() -> send(topic, 0, "healthy", "healthy"));
            long start = System.nanoTime();
            awaitRows(BACKLOG);
            LOG.warn(
                    "Delay of a healthy record, fault={}, otherTopic={}, millis={}",
                    fault,
                    topic.equals(other),
                    (System.nanoTime() - start) / 1_000_000);
        }
        assertThat(jdbc.sql("select id from concordat_outbox where message_key = 'healthy'")
                        .query()
                        .listOfRows())
                .isEmpty();
    }

    private void send(String topic, @Nullable Integer partition, @Nullable String key, String value) {
        kafka.send(new ProducerRecord<>(topic, partition, key, value)).join();
    }
}
