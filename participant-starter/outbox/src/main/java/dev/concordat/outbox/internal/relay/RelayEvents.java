package dev.concordat.outbox.internal.relay;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.internal.support.WarnOnce;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts what one relay publishes, and logs its problems at most once a minute. Not thread-safe. */
final class RelayEvents {

    private static final Logger LOG = LoggerFactory.getLogger(Relay.class);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    private final LongAdder published;
    private final WarnOnce warned = new WarnOnce(WARNING_INTERVAL);

    RelayEvents(LongAdder published) {
        this.published = published;
    }

    void onPublished(int messages) {
        published.add(messages);
    }

    void onPublishFailure(Message message, String error) {
        if (warned.tryAcquire()) {
            LOG.warn(
                    "Could not publish a message, retrying. Later messages with its key wait, channel={}, id={}, destination={}, problem={}",
                    message.channel(),
                    message.id(),
                    message.destination(),
                    error);
        }
    }

    void onDatabaseFailure(String channel, Throwable failure) {
        if (warned.tryAcquire()) {
            LOG.warn(
                    "Could not read or update the outbox, retrying, channel={}, problem={}",
                    channel,
                    failure.toString());
        }
    }
}
