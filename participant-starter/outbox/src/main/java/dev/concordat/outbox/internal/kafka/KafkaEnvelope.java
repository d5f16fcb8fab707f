package dev.concordat.outbox.internal.kafka;

import dev.concordat.outbox.internal.Message;
import dev.concordat.protocol.internal.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * The stored form of a record without its value.
 *
 * @param keyType the class of the key, if a custom partitioner needs it and Kafka can deserialize it
 * @param binding the binding of Spring Cloud Stream that sent the record
 */
@SuppressWarnings("ArrayRecordComponent")
public record KafkaEnvelope(
        String topic,
        @Nullable Integer partition,
        long timestamp,
        byte @Nullable [] key,
        List<Header> headers,
        @Nullable String keyType,
        @Nullable String binding) {

    /** One header of a record. */
    public record Header(String name, byte @Nullable [] value) {}

    /** Reads the envelope of a stored message. */
    public static KafkaEnvelope of(Message message) {
        return Json.wire().read(message.metadata(), KafkaEnvelope.class);
    }

    /** Returns the last value of each header. */
    public Map<String, String> headersAsText() {
        Map<String, String> texts = new LinkedHashMap<>();
        headers.forEach(header -> texts.put(
                header.name(), header.value() == null ? "" : new String(header.value(), StandardCharsets.UTF_8)));
        return texts;
    }

    /** Returns the key as the application passed it, or else its bytes. */
    @Nullable
    Object originalKey() {
        return keyType == null
                ? key
                : Serdes.serdeFrom(ClassUtils.resolveClassName(keyType, null))
                        .deserializer()
                        .deserialize(topic, key);
    }

    ProducerRecord<byte[], byte[]> record(int chosenPartition, byte @Nullable [] value) {
        RecordHeaders sent = new RecordHeaders();
        headers.forEach(header -> sent.add(header.name(), header.value()));
        return new ProducerRecord<>(topic, chosenPartition, timestamp, key, value, sent);
    }
}
