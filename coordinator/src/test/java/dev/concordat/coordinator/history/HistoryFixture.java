package dev.concordat.coordinator.history;

import dev.concordat.verification.support.Database;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import tools.jackson.databind.json.JsonMapper;

/** The history components of a node, with a real database and without the rest of the node. */
final class HistoryFixture implements AutoCloseable {

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    HistoryFixture(Database database, Duration retention) {
        Path actions = Path.of(System.getProperty("java.io.tmpdir"), "actions-" + UUID.randomUUID());
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("test", Map.of("concordat.history.url", database.url())));
        context.registerBean(
                HistorySettings.class,
                () -> new HistorySettings(
                        "test", database.url(), database.user(), database::password, retention, actions));
        context.registerBean(InstantSource.class, InstantSource::system);
        context.registerBean(MeterRegistry.class, SimpleMeterRegistry::new);
        context.registerBean(JsonMapper.class, () -> new JsonMapper());
        context.register(HistoryConfiguration.class);
        context.refresh();
    }

    HistoryQueue backlog() {
        return context.getBean(HistoryQueue.class);
    }

    HistoryReader reader() {
        return context.getBean(HistoryReader.class);
    }

    HistoryAvailability condition() {
        return context.getBean(HistoryAvailability.class);
    }

    /** Returns a second store, as another node would have. */
    HistoryStore anotherStore() {
        return new PostgresHistoryStore(
                context.getBean("historyWriting", DataSource.class),
                bean(HistorySettings.class),
                bean(InstantSource.class),
                bean(JsonMapper.class));
    }

    /** Returns a second purge, which keeps two days. */
    HistoryPurge anotherPurge(InstantSource clock) {
        return new HistoryPurge(context.getBean("historyPurging", DataSource.class), Duration.ofDays(2), clock);
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    @Override
    public void close() {
        context.close();
    }
}
