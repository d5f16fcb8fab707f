package dev.concordat.outbox.internal.kafka;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.OrderedSends;
import dev.concordat.outbox.internal.Receipts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Publishes records with a producer of its own, which follows the application's settings. Thread-safe. */
public final class KafkaChannel implements Channel {

    private static final int MAX_SUSPECTS = 10_000;

    private final String name;
    private final Supplier<Map<String, Object>> settings;

    /** The ids of the messages that failed in a way that does not tell which record of a Kafka batch was at fault. */
    private final Set<String> suspects = ConcurrentHashMap.newKeySet();

    private @Nullable RelayProducer producer;

    /** Creates a channel that reads the settings before every batch. */
    public KafkaChannel(String name, Supplier<Map<String, Object>> settings) {
        this.name = name;
        this.settings = settings;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void publish(List<Message> messages, Receipts receipts) throws InterruptedException {
        if (suspects.size() > MAX_SUSPECTS) {
            suspects.clear();
        }
        RelayProducer acquired = acquire();
        try {
            new OrderedSends(new KafkaSender(acquired, settings, suspects), receipts).publish(messages);
        } finally {
            acquired.release();
        }
    }

    private synchronized RelayProducer acquire() {
        Map<String, Object> current = settings.get();
        if (producer != null && (producer.isRetired() || !producer.hasSettings(current))) {
            close();
        }
        if (producer == null) {
            producer = new RelayProducer(current);
        }
        producer.retain();
        return producer;
    }

    @Override
    public Map<String, String> headers(Message message) {
        return KafkaEnvelope.of(message).headersAsText();
    }

    @Override
    public synchronized void close() {
        if (producer != null) {
            producer.release();
            producer = null;
        }
    }
}
