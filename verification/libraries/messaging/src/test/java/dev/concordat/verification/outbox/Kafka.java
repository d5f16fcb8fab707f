package dev.concordat.verification.outbox;

import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** One embedded broker for all tests. It creates no topics automatically. */
public final class Kafka {

    public static final EmbeddedKafkaKraftBroker BROKER = start();

    private Kafka() {}

    private static EmbeddedKafkaKraftBroker start() {
        EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 1);
        broker.brokerProperties(Map.of(
                "auto.create.topics.enable",
                "false",
                "log.cleaner.enable",
                "false",
                "transaction.state.log.replication.factor",
                "1",
                "transaction.state.log.min.isr",
                "1",
                "transaction.state.log.num.partitions",
                "1"));
        broker.afterPropertiesSet();
        return broker;
    }

    public static String newTopic() {
        return create("t-" + UUID.randomUUID(), Map.of());
    }

    public static String create(String topic, Map<String, String> settings) {
        BROKER.addTopics(new NewTopic(topic, 1, (short) 1).configs(settings));
        return topic;
    }

    /** Returns everything that the topic holds now. */
    public static List<ConsumerRecord<String, String>> records(String topic) {
        List<TopicPartition> partition = List.of(new TopicPartition(topic, 0));
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", BROKER.getBrokersAsString(), "fetch.max.wait.ms", "20"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(partition);
            consumer.seekToBeginning(partition);
            long end = Objects.requireNonNull(consumer.endOffsets(partition).get(partition.get(0)));
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(20)).forEach(records::add);
                        return consumer.position(partition.get(0)) >= end;
                    });
            return records;
        }
    }

    static List<String> values(String topic) {
        return records(topic).stream().map(ConsumerRecord::value).toList();
    }

    static String header(ConsumerRecord<?, ?> record, String name) {
        return new String(record.headers().lastHeader(name).value(), StandardCharsets.UTF_8);
    }
}
