package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Channels;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.outbox.internal.store.HeldRows;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Starts a service with templates before its migration job, which would fail or skip a script if it found a table. */
@Tag("slow")
class EmptySchemaIT {

    private final Database database = PostgresServer.shared().createDatabase();

    @AutoClose
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");

    @Test
    void tablesAreCreatedAfterTheMigration() {
        try (ConfigurableApplicationContext service = start()) {
            assertThat(service.getBean(Channels.class).all()).isNotEmpty();
            assertThat(service.getBean(HeldRows.class).inDoubt()).isEmpty();
            assertThat(tables(service)).isEmpty();

            Shop.migrate(database);

            BrokerCases.eventually()
                    .untilAsserted(() -> assertThat(tables(service)).contains("concordat_fence", "concordat_outbox"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstMessageDoesNotWaitForAMigration(boolean held) {
        try (ConfigurableApplicationContext service = start()) {
            RecordingChannel channel = new RecordingChannel("recording", new CopyOnWriteArrayList<>());
            service.getBean(Channels.class).add(channel);
            Shop.Work work = service.getBean(Shop.Work.class);
            Runnable send = () -> service.getBean(Outbox.class)
                    .send((id, headers) -> new Message(id, channel.name(), "orders", null, 0, "{}", null));

            if (held) {
                work.withEarlyPrepare(send);
            } else {
                work.both(send);
            }

            BrokerCases.eventually().until(() -> channel.published().size() == 1);
        }
    }

    private static List<@Nullable String> tables(ConfigurableApplicationContext service) {
        return service.getBean(JdbcTemplate.class)
                .queryForList("select tablename from pg_tables where schemaname = current_schema()", String.class);
    }

    private ConfigurableApplicationContext start() {
        return SpringApplication.run(
                Shop.class,
                "--spring.autoconfigure.exclude=" + Shop.JPA,
                "--spring.main.web-application-type=none",
                "--spring.datasource.url=" + database.url(),
                "--spring.datasource.username=" + database.user(),
                "--spring.datasource.password=" + database.password(),
                "--concordat.participant.drain=0s",
                "--concordat.coordinator.urls=" + coordinator.url());
    }

    private record RecordingChannel(String name, List<Message> published) implements Channel {
        @Override
        public void publish(List<Message> messages, Receipts receipts) {
            published.addAll(messages);
            messages.forEach(receipts::markAcknowledged);
        }

        @Override
        public Map<String, String> headers(Message message) {
            return Map.of();
        }
    }
}
