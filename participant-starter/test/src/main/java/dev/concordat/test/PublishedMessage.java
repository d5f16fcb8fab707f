package dev.concordat.test;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message that the outbox has published.
 *
 * @param id the id for deduplication
 * @param destination the Kafka or RocketMQ topic, RabbitMQ exchange or JMS destination
 * @param key the Kafka key, routing key, RocketMQ hash key or {@code JMSXGroupID}
 * @param payload the serialized body
 */
@SuppressWarnings("ArrayRecordComponent") // The id identifies a message.
public record PublishedMessage(
        String id, String destination, @Nullable String key, Map<String, String> headers, byte @Nullable [] payload) {

    /** Returns the payload as UTF-8 text; empty if there is none. */
    public String text() {
        return payload == null ? "" : new String(payload, StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return destination + " " + key + " " + text();
    }
}
