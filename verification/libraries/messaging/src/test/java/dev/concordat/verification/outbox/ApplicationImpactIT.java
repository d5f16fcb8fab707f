package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Channels;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import dev.concordat.outbox.internal.capture.Outbox;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jms.connection.DelegatingConnectionFactory;
import org.springframework.jms.connection.SingleConnectionFactory;

/** Tests that the outbox does not disturb the rest of the application. */
@Tag("slow")
class ApplicationImpactIT extends BrokerCases {

    private static final int PHASE_TWO_CONNECTIONS = 8;

    @Autowired
    private Channels channels;

    @Autowired
    private Outbox outbox;

    @Test
    void blockedTemplatesLeaveConnectionsForPhaseTwoAndOtherTemplates() {
        AtomicInteger attempts = new AtomicInteger();
        CountDownLatch recovery = new CountDownLatch(1);
        List<String> blocked = numbers(PHASE_TWO_CONNECTIONS);
        blocked.forEach(channel -> channels.add(new WaitingChannel(channel, attempts, recovery)));
        channels.add(new WaitingChannel("healthy", attempts, new CountDownLatch(0)));
        try {
            work.both(() -> blocked.forEach(this::send));
            eventually().until(() -> attempts.get() == blocked.size());

            work.both(() -> send("healthy"));

            awaitRows(blocked.size());
            assertThat(attempts).hasValue(blocked.size() + 1);
        } finally {
            recovery.countDown();
        }
        awaitRows(0);
    }

    @Test
    void applicationsOwnConnectionFactoryKeepsItsFields() {
        CountingFactory factory = new CountingFactory();
        factory.setTargetConnectionFactory(new SingleConnectionFactory());

        assertThat(bean(factory).connections).hasValue(0);
    }

    private void send(String channel) {
        outbox.send((id, headers) -> new Message(id, channel, name, null, 0, "{}", null));
    }

    private static class CountingFactory extends DelegatingConnectionFactory {
        final AtomicInteger connections = new AtomicInteger();
    }

    private record WaitingChannel(String name, AtomicInteger attempts, CountDownLatch available) implements Channel {
        @Override
        public void publish(List<Message> messages, Receipts receipts) throws InterruptedException {
            attempts.incrementAndGet();
            available.await();
            messages.forEach(receipts::markAcknowledged);
        }

        @Override
        public Map<String, String> headers(Message message) {
            return Map.of();
        }
    }
}
