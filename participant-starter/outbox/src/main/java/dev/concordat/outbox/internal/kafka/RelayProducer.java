package dev.concordat.outbox.internal.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A producer that concurrent batches share. It closes when its channel and all batches have released it. Thread-safe. */
final class RelayProducer {

    private static final int DELIVERY_MILLIS = 10_000;
    private static final int BLOCK_MILLIS = 50;
    private static final int METADATA_ATTEMPTS = 40;
    private static final int MAX_MISSING = 10_000;
    private static final int MAX_BACK_OFF_MILLIS = 250;
    private static final Duration UNRESPONSIVE_AFTER = Duration.ofMillis(900);

    private final Map<String, Object> settings;
    private final Producer<byte[], byte[]> producer;
    private final Partitioning partitioning;
    private final AtomicInteger references = new AtomicInteger(1);
    private final Map<TopicPartition, Unacknowledged> unacknowledged = new ConcurrentHashMap<>();

    /** Only this many topics wait long for their metadata, so that missing ones cannot occupy all threads. */
    private final Semaphore metadataWaits = new Semaphore(16);

    /** The topics that are not waited for again. The producer keeps requesting their metadata. */
    private final Set<String> missingTopics = ConcurrentHashMap.newKeySet();

    private volatile boolean retired;

    private record Unacknowledged(int records, long lastProgressAt) {}

    RelayProducer(Map<String, Object> settings) {
        this.settings = new HashMap<>(settings);
        Map<String, Object> config = new HashMap<>(settings);
        config.remove(ProducerConfig.TRANSACTIONAL_ID_CONFIG);
        // Interceptors have seen the record when it was stored.
        config.remove(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG);
        config.computeIfPresent(ProducerConfig.CLIENT_ID_CONFIG, (key, id) -> id + "-outbox");
        config.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        config.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        config.put(ProducerConfig.ACKS_CONFIG, "all");
        config.put(ProducerConfig.RETRIES_CONFIG, Integer.MAX_VALUE);
        config.put(ProducerConfig.RETRY_BACKOFF_MAX_MS_CONFIG, MAX_BACK_OFF_MILLIS);
        config.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, DELIVERY_MILLIS);
        config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, DELIVERY_MILLIS);
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, BLOCK_MILLIS);
        config.put(ProducerConfig.LINGER_MS_CONFIG, 0);
        // With several requests in flight, a rejected one leaves a gap in the sequence numbers of the others.
        config.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
        partitioning = new Partitioning(config);
        config.remove(ProducerConfig.PARTITIONER_CLASS_CONFIG);
        producer = new KafkaProducer<>(config);
    }

    /** Returns the partitions of a topic, or throws if Kafka does not know it within two seconds. */
    List<PartitionInfo> partitions(String topic) {
        boolean mayWait = !missingTopics.contains(topic) && metadataWaits.tryAcquire();
        try {
            for (int attempt = 1; ; attempt++) {
                try {
                    List<PartitionInfo> partitions = producer.partitionsFor(topic);
                    missingTopics.remove(topic);
                    return partitions;
                } catch (TimeoutException e) {
                    if (!mayWait || attempt == METADATA_ATTEMPTS) {
                        if (missingTopics.size() > MAX_MISSING) {
                            missingTopics.clear();
                        }
                        missingTopics.add(topic);
                        throw e;
                    }
                }
            }
        } finally {
            if (mayWait) {
                metadataWaits.release();
            }
        }
    }

    Partitioning partitioning() {
        return partitioning;
    }

    /** Whether the partition has records in flight and has not responded for a while, as when it has no leader. */
    boolean isUnresponsive(TopicPartition partition) {
        Unacknowledged waiting = unacknowledged.get(partition);
        return waiting != null && System.nanoTime() - waiting.lastProgressAt() > UNRESPONSIVE_AFTER.toNanos();
    }

    CompletableFuture<RecordMetadata> send(ProducerRecord<byte[], byte[]> record) {
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        unacknowledged.merge(
                partition,
                new Unacknowledged(1, System.nanoTime()),
                (before, added) -> new Unacknowledged(before.records() + 1, before.lastProgressAt()));
        CompletableFuture<RecordMetadata> result = new CompletableFuture<>();
        Callback callback = (metadata, failure) -> {
            unacknowledged.computeIfPresent(
                    partition,
                    (key, before) ->
                            before.records() == 1 ? null : new Unacknowledged(before.records() - 1, System.nanoTime()));
            if (failure == null) {
                result.complete(metadata);
            } else {
                result.completeExceptionally(failure);
            }
        };
        try {
            var unused = producer.send(record, callback);
        } catch (RuntimeException e) {
            // The producer throws, instead of calling back, after a fatal error.
            retire();
            callback.onCompletion(null, e);
        }
        return result;
    }

    boolean hasSettings(Map<String, Object> current) {
        return settings.equals(current);
    }

    /** Makes later batches use a new producer. */
    void retire() {
        retired = true;
    }

    boolean isRetired() {
        return retired;
    }

    void retain() {
        references.incrementAndGet();
    }

    /** The last release drops the records in flight, so that they do not arrive after their successors. */
    void release() {
        if (references.decrementAndGet() == 0) {
            partitioning.close();
            producer.close(Duration.ZERO);
        }
    }
}
