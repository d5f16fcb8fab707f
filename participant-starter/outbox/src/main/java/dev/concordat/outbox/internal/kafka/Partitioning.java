package dev.concordat.outbox.internal.kafka;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.config.AbstractConfig;
import org.jspecify.annotations.Nullable;

/** Chooses a record's partition as the producer would, but before the send, so that a bad partition can be left out. */
final class Partitioning {

    private final @Nullable Partitioner custom;
    private final boolean ignoresKeys;

    Partitioning(Map<String, Object> settings) {
        AbstractConfig config = new AbstractConfig(ProducerConfig.configDef(), settings, false);
        custom = config.getConfiguredInstance(ProducerConfig.PARTITIONER_CLASS_CONFIG, Partitioner.class);
        ignoresKeys = config.getBoolean(ProducerConfig.PARTITIONER_IGNORE_KEYS_CONFIG);
    }

    /** Returns the record's partition; null if any will do. */
    @Nullable
    Integer choose(KafkaEnvelope record, byte @Nullable [] value, Cluster cluster) {
        if (record.partition() != null) {
            return record.partition();
        }
        if (custom != null) {
            return custom.partition(record.topic(), record.originalKey(), record.key(), value, value, cluster);
        }
        if (record.key() == null || ignoresKeys) {
            return null;
        }
        return BuiltInPartitioner.partitionForKey(record.key(), cluster.partitionCountForTopic(record.topic()));
    }

    /** Returns the metadata of one topic in the form that partitioners take. */
    static Cluster cluster(List<PartitionInfo> partitions) {
        Set<Node> leaders = partitions.stream()
                .map(PartitionInfo::leader)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        return new Cluster(null, leaders, partitions, Set.of(), Set.of());
    }

    void close() {
        if (custom != null) {
            custom.close();
        }
    }
}
