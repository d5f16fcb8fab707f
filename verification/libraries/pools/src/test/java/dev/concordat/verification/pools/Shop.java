package dev.concordat.verification.pools;

import static org.mockito.Mockito.mock;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import dev.concordat.outbox.internal.relay.RelayHook;
import dev.concordat.participant.tcc.TccBranch;
import jakarta.jms.ConnectionFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.annotation.Transactional;

/** An application with a TCC method and a message template. */
@EnableAutoConfiguration
@Import({Shop.Seats.class, Shop.Broker.class})
class Shop {

    @Bean
    JmsTemplate jmsTemplate() {
        return new JmsTemplate(mock(ConnectionFactory.class));
    }

    static class Seats {
        private final JdbcTemplate jdbc;

        Seats(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @TccBranch(name = "reserve", confirm = "confirm", cancel = "cancel")
        @Transactional
        public void reserve(String seat) {
            jdbc.update("insert into note values (?)", seat + " reserved");
        }

        public void confirm(String seat) {
            jdbc.update("insert into note values (?)", seat + " confirmed");
        }

        public void cancel(String seat) {
            jdbc.update("insert into note values (?)", seat + " cancelled");
        }

        /** Without a confirm method, the starter confirms branches in batches. */
        @TccBranch(name = "hold", cancel = "cancel")
        @Transactional
        public void hold(String seat) {
            jdbc.update("insert into note values (?)", seat + " held");
        }
    }

    /** Acknowledges and counts what the outbox publishes. */
    static class Broker implements RelayHook {
        final AtomicInteger published = new AtomicInteger();

        @Override
        public boolean replacesBrokers() {
            return true;
        }

        @Override
        public void publish(Channel channel, List<Message> messages, Receipts receipts) {
            messages.forEach(receipts::markAcknowledged);
            published.addAndGet(messages.size());
        }
    }
}
