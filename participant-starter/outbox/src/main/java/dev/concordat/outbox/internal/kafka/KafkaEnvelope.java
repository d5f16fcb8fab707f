package dev.concordat.outbox.internal.kafka;

import dev.concordat.outbox.internal.Message;
import dev.concordat.protocol.internal.json.Json;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** The stored form of a record without its value. */
@SuppressWarnings("ArrayRecordComponent")
record KafkaEnvelope(
        String topic, @Nullable Integer partition, long timestamp, byte @Nullable [] key, List<Header> headers) {

    record Header(String name, byte @Nullable [] value) {}

    static KafkaEnvelope of(Message message) {
        return Json.wire().read(message.metadata(), KafkaEnvelope.class);
    }

    ProducerRecord<byte[], byte[]> record(byte @Nullable [] value) {
        RecordHeaders sent = new RecordHeaders();
        headers.forEach(header -> sent.add(header.name(), header.value()));
        return new ProducerRecord<>(topic, partition, timestamp, key, value, sent);
    }
}
