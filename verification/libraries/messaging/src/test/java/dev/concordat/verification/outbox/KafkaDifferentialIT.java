package dev.concordat.verification.outbox;

import static dev.concordat.verification.outbox.Differential.bytes;
import static dev.concordat.verification.outbox.Differential.describe;
import static dev.concordat.verification.outbox.Differential.pick;
import static dev.concordat.verification.outbox.Differential.primitive;
import static dev.concordat.verification.outbox.Differential.text;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.support.serializer.JacksonJsonSerializer;

@Tag("slow")
class KafkaDifferentialIT extends BrokerCases {

    private static final int PARTITIONS = 3;
    private final long now = System.currentTimeMillis();

    /** Casts the key, as most partitioners do. */
    public static final class ByLength implements Partitioner {
        @Override
        public int partition(
                String topic, @Nullable Object key, byte[] keyBytes, Object value, byte[] valueBytes, Cluster cluster) {
            return key == null ? 0 : ((String) key).length() % cluster.partitionCountForTopic(topic);
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    static List<Map<String, Object>> options() {
        return List.of(
                Map.of(),
                Map.of("partitioner.class", ByLength.class.getName(), "compression.type", "gzip", "acks", "1"),
                Map.of("value.serializer", JacksonJsonSerializer.class));
    }

    @ParameterizedTest
    @MethodSource("options")
    void matchesADirectSend(Map<String, Object> options) throws Exception {
        Kafka.BROKER.addTopics(new NewTopic(name, PARTITIONS, (short) 1));
        Map<String, Object> servers = Map.of(
                "bootstrap.servers",
                Kafka.BROKER.getBrokersAsString(),
                "fetch.max.wait.ms",
                20,
                "auto.offset.reset",
                "earliest");
        Map<String, Object> settings = new HashMap<>(servers);
        settings.putAll(
                Map.of("key.serializer", StringSerializer.class, "value.serializer", ByteArraySerializer.class));
        settings.putAll(options);
        KafkaTemplate<String, Object> kafka =
                new KafkaTemplate<>(bean(new DefaultKafkaProducerFactory<String, Object>(settings)));
        try (var consumer = new KafkaConsumer<>(servers, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(name, partition))
                    .toList());
            Differential.compare(this, new Differential.Subject() {
                @Override
                public String send(Random random) {
                    return sendRecord(kafka, random);
                }

                @Override
                public List<String> receive(int expected) {
                    List<String> received = new ArrayList<>();
                    eventually().pollInSameThread().until(() -> {
                        consumer.poll(Duration.ofMillis(20)).forEach(record -> received.add(describeRecord(record)));
                        return received.size() >= expected;
                    });
                    return received;
                }
            });
        }
    }

    private String sendRecord(KafkaTemplate<String, Object> kafka, Random random) {
        byte[] body = bytes(random);
        Object value = switch (random.nextInt(8)) {
            case 0 -> null;
            case 1 -> primitive(random);
            default -> body;
        };
        ProducerRecord<String, Object> record = new ProducerRecord<>(
                random.nextInt(10) == 0 ? "not a topic" : name,
                random.nextInt(4) == 0 ? random.nextInt(PARTITIONS) : null,
                now - random.nextInt(60_000),
                random.nextInt(4) == 0 ? null : text(random),
                value);
        for (int i = random.nextInt(4); i > 0; i--) {
            record.headers()
                    .add(
                            pick(random, List.of("repeated", text(random))),
                            random.nextInt(4) == 0 ? null : bytes(random));
        }
        RecordMetadata metadata = kafka.send(record).join().getRecordMetadata();
        // The sender may reuse its buffer.
        Arrays.fill(body, (byte) 0);
        return metadata.topic() + " " + (record.partition() == null ? "" : metadata.partition()) + " "
                + metadata.timestamp() + " " + metadata.serializedKeySize() + " " + metadata.serializedValueSize();
    }

    private static String describeRecord(ConsumerRecord<byte[], byte[]> record) {
        return record.timestamp() + " " + (record.key() == null ? "any" : record.partition()) + " "
                + describe(record.key()) + " " + describe(record.value())
                + Stream.of(record.headers().toArray())
                        .filter(header -> !Differential.isAdded(header.key()))
                        .map(header -> header.key() + "=" + describe(header.value()))
                        .toList();
    }
}
