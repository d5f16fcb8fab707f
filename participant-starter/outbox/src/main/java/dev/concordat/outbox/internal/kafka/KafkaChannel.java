package dev.concordat.outbox.internal.kafka;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes records with a producer of its own, which has the application's connection settings. The producer never
 * gives a record up, so records that are in flight together keep their order.
 */
final class KafkaChannel implements Channel {

    private static final Duration ACKNOWLEDGEMENT_TIMEOUT = Duration.ofSeconds(10);

    /** How long a topic that does not exist delays the others. */
    private static final int METADATA_MILLIS = 1_000;

    private static final int MAX_TOPICS = 1_000;

    private final String name;
    private final Supplier<Map<String, Object>> settings;

    /** The size of the largest record that each topic has accepted. */
    private final Map<String, Integer> accepted = new HashMap<>();

    private @Nullable Producer<byte[], byte[]> producer;

    private record InFlight(Message message, Future<RecordMetadata> result) {}

    KafkaChannel(String name, Supplier<Map<String, Object>> settings) {
        this.name = name;
        this.settings = settings;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public synchronized void publish(List<Message> messages, Receipts receipts) throws InterruptedException {
        Map<String, String> unavailable = new HashMap<>();
        for (List<Message> rest = messages; !rest.isEmpty(); ) {
            rest = wave(rest, receipts, unavailable);
        }
    }

    /**
     * Sends messages, awaits them and returns those that must wait for the next wave. Nothing follows a record that the broker
     * may reject for its size, because it would overtake that record.
     */
    private List<Message> wave(List<Message> messages, Receipts receipts, Map<String, String> unavailable)
            throws InterruptedException {
        Producer<byte[], byte[]> open = producer();
        List<InFlight> sent = new ArrayList<>();
        List<Message> later = new ArrayList<>();
        Set<Long> waiting = new HashSet<>();
        for (Message message : messages) {
            if (waiting.contains(message.lane())) {
                later.add(message);
            } else if (!receipts.isBlocked(message)) {
                Future<RecordMetadata> result = send(open, message, unavailable);
                sent.add(new InFlight(message, result));
                if (failure(result) != null || message.size() > accepted.getOrDefault(message.destination(), -1)) {
                    waiting.add(message.lane());
                }
            }
        }
        await(sent, receipts);
        return later;
    }

    private static Future<RecordMetadata> send(
            Producer<byte[], byte[]> open, Message message, Map<String, String> unavailable) {
        String known = unavailable.get(message.destination());
        if (known != null) {
            return CompletableFuture.failedFuture(new org.apache.kafka.common.errors.TimeoutException(known));
        }
        try {
            Future<RecordMetadata> result = open.send(KafkaEnvelope.of(message).record(message.payload()));
            if (failure(result) instanceof org.apache.kafka.common.errors.TimeoutException noMetadata) {
                unavailable.put(message.destination(), noMetadata.getMessage());
            }
            return result;
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static @Nullable Throwable failure(Future<?> result) {
        try {
            if (result.isDone()) {
                result.get();
            }
            return null;
        } catch (ExecutionException e) {
            return e.getCause();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return e;
        }
    }

    private void await(List<InFlight> sent, Receipts receipts) throws InterruptedException {
        long end = System.nanoTime() + ACKNOWLEDGEMENT_TIMEOUT.toNanos();
        boolean reconnect = false;
        if (accepted.size() > MAX_TOPICS) {
            accepted.clear();
        }
        for (InFlight one : sent) {
            try {
                one.result().get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
                receipts.acknowledged(one.message());
                accepted.merge(one.message().destination(), one.message().size(), Math::max);
            } catch (ExecutionException e) {
                receipts.failed(one.message(), Receipts.describe(e));
                // After such an error the producer may reject every record.
                reconnect |= !(e.getCause() instanceof ApiException) || e.getCause() instanceof AuthorizationException;
            } catch (TimeoutException e) {
                receipts.failed(
                        one.message(),
                        "Kafka did not acknowledge it within " + ACKNOWLEDGEMENT_TIMEOUT.toSeconds() + " s");
                reconnect = true;
            }
        }
        if (reconnect) {
            close();
        }
    }

    private Producer<byte[], byte[]> producer() {
        if (producer == null) {
            Map<String, Object> config = new HashMap<>(settings.get());
            config.remove(ProducerConfig.TRANSACTIONAL_ID_CONFIG);
            // Interceptors have seen the record when it was stored.
            config.remove(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG);
            config.computeIfPresent(ProducerConfig.CLIENT_ID_CONFIG, (key, id) -> id + "-outbox");
            config.put(ProducerConfig.ACKS_CONFIG, "all");
            config.put(ProducerConfig.RETRIES_CONFIG, Integer.MAX_VALUE);
            config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, Integer.MAX_VALUE);
            config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, METADATA_MILLIS);
            config.put(ProducerConfig.LINGER_MS_CONFIG, 0);
            // One request at a time keeps the order on a topic that has just been created, and without idempotence.
            config.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
            producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        }
        return producer;
    }

    @Override
    public Map<String, String> headers(Message message) {
        Map<String, String> headers = new LinkedHashMap<>();
        KafkaEnvelope.of(message)
                .headers()
                .forEach(header -> headers.put(
                        header.name(),
                        header.value() == null ? "" : new String(header.value(), StandardCharsets.UTF_8)));
        return headers;
    }

    /** Drops the records in flight, so that none of them arrives after its successors from another producer. */
    @Override
    public synchronized void close() {
        if (producer != null) {
            producer.close(Duration.ZERO);
            producer = null;
        }
    }
}
