package dev.concordat.outbox.internal;

import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A serialized message.
 *
 * @param id the id for deduplication
 * @param channel the name of the {@link Channel} that publishes it
 * @param destination the topic, exchange or queue, for operators
 * @param key the key as text, for operators
 * @param lane identifies the messages that are published in order with this one
 * @param metadata everything but the payload, as JSON in the channel's own format
 */
@SuppressWarnings("ArrayRecordComponent") // Messages are never compared, and payloads are too large to copy.
public record Message(
        String id,
        String channel,
        String destination,
        @Nullable String key,
        long lane,
        String metadata,
        byte @Nullable [] payload) {

    /** Returns the lane for a key within a destination. A collision only makes two keys wait for each other. */
    public static long lane(String destination, byte[] key) {
        ByteBuffer both = ByteBuffer.allocate(Integer.BYTES + key.length)
                .putInt(destination.hashCode())
                .put(key);
        return UUID.nameUUIDFromBytes(both.array()).getMostSignificantBits();
    }

    /** Returns the stored size in bytes. */
    public int size() {
        return metadata.length() + (payload == null ? 0 : payload.length);
    }
}
