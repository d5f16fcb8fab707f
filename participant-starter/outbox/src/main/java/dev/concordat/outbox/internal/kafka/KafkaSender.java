package dev.concordat.outbox.internal.kafka;

import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.OrderedSends;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

/** Sends the records of one batch. Those for a missing or unresponsive partition fail without waiting. Not thread-safe. */
final class KafkaSender implements OrderedSends.Sender {

    private final RelayProducer producer;
    private final Supplier<Map<String, Object>> settings;
    private final Set<String> suspects;
    private final Map<String, Cluster> topics = new HashMap<>();
    private final Map<String, KafkaException> unavailableTopics = new HashMap<>();
    private final Map<TopicPartition, CompletableFuture<?>> unavailablePartitions = new HashMap<>();

    /** Keeps the keyless records of the batch on one partition, as Kafka's own partitioner does. */
    private final int sticky = ThreadLocalRandom.current().nextInt(Short.MAX_VALUE);

    KafkaSender(RelayProducer producer, Supplier<Map<String, Object>> settings, Set<String> suspects) {
        this.producer = producer;
        this.settings = settings;
        this.suspects = suspects;
    }

    @Override
    public CompletableFuture<?> send(Message message, boolean alone) {
        KafkaEnvelope envelope = KafkaEnvelope.of(message);
        Cluster cluster = metadata(envelope.topic());
        Integer chosen = producer.partitioning().choose(envelope, message.payload(), cluster);
        TopicPartition partition =
                new TopicPartition(envelope.topic(), chosen == null ? anyPartition(envelope.topic(), cluster) : chosen);
        if (producer.isUnresponsive(partition)) {
            unavailablePartitions.computeIfAbsent(
                    partition,
                    key -> CompletableFuture.failedFuture(new TimeoutException(
                            "Partition " + key + " does not respond. It may lack a leader or enough replicas")));
        }
        CompletableFuture<?> knownFailure = unavailablePartitions.get(partition);
        if (knownFailure != null) {
            return knownFailure;
        }
        CompletableFuture<RecordMetadata> result =
                producer.send(envelope.record(partition.partition(), message.payload()));
        if (result.handle((metadata, failure) -> failure instanceof TimeoutException)
                .getNow(false)) {
            // The send has blocked, because the partition does not exist or the producer's buffer is full.
            unavailablePartitions.put(partition, result);
            return result;
        }
        return result.whenComplete((metadata, failure) -> classify(message, failure));
    }

    private Cluster metadata(String topic) {
        KafkaException knownFailure = unavailableTopics.get(topic);
        if (knownFailure != null) {
            throw knownFailure;
        }
        try {
            return topics.computeIfAbsent(topic, name -> Partitioning.cluster(producer.partitions(name)));
        } catch (KafkaException e) {
            unavailableTopics.put(topic, e);
            throw e;
        }
    }

    private int anyPartition(String topic, Cluster cluster) {
        List<PartitionInfo> available = cluster.availablePartitionsForTopic(topic);
        for (int i = 0; i < available.size(); i++) {
            int candidate = available.get((sticky + i) % available.size()).partition();
            if (!producer.isUnresponsive(new TopicPartition(topic, candidate))) {
                return candidate;
            }
        }
        return 0;
    }

    /** Runs on the producer's thread. */
    private void classify(Message message, @Nullable Throwable failure) {
        if (failure == null) {
            suspects.remove(message.id());
        } else if (!isCollateral(failure) && !isRecordError(failure)) {
            suspects.add(message.id());
            // After such an error the producer may reject every record, or know only brokers that are gone.
            producer.retire();
        }
    }

    private static boolean isRecordError(Throwable failure) {
        return failure instanceof InvalidRecordException
                || failure instanceof InvalidTimestampException
                || failure instanceof RecordTooLargeException
                || failure instanceof TopicAuthorizationException;
    }

    @Override
    public boolean isSentAlone(Message message) {
        return suspects.contains(message.id());
    }

    /** When the broker names the invalid records of a batch, the producer fails the valid ones with this plain type. */
    @Override
    public boolean isCollateral(Throwable failure) {
        return failure.getClass() == KafkaException.class && failure.getCause() == null;
    }

    @Override
    public boolean isCurrent() {
        return producer.hasSettings(settings.get());
    }
}
