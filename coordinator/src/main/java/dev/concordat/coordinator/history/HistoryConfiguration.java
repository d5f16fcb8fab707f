package dev.concordat.coordinator.history;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.coordinator.loop.Loop;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.data.jdbc.core.dialect.JdbcDialect;
import org.springframework.data.jdbc.core.dialect.JdbcPostgresDialect;
import org.springframework.data.jdbc.repository.config.AbstractJdbcConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcOperations;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import tools.jackson.databind.json.JsonMapper;

/**
 * Defines all beans that access the history database. It is skipped on a node without a history. Requires {@link
 * HistorySettings}.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty("concordat.history.url")
class HistoryConfiguration extends AbstractJdbcConfiguration {

    /** The query timeout for searches. Writes may be slow, because no request waits for them. */
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    /** Flyway uses two connections concurrently. */
    private static final int WRITE_POOL_SIZE = 2;

    private static final int READ_POOL_SIZE = 3;

    @Bean
    HistoryQueue historyBacklog(HistorySettings settings, JsonMapper mapper) {
        return new HistoryQueue(new ActionFile(settings.actionsFile(), mapper));
    }

    @Bean(destroyMethod = "close")
    HikariDataSource historyWriting(HistorySettings settings) {
        return HistoryDataSources.open("history-writing", WRITE_POOL_SIZE, settings);
    }

    @Bean(destroyMethod = "close")
    HikariDataSource historyReading(HistorySettings settings) {
        return HistoryDataSources.open("history-reading", READ_POOL_SIZE, settings);
    }

    @Bean
    NamedParameterJdbcOperations historyOperations(HikariDataSource historyReading) {
        JdbcTemplate template = new JdbcTemplate(historyReading);
        template.setQueryTimeout((int) QUERY_TIMEOUT.toSeconds());
        return new NamedParameterJdbcTemplate(template);
    }

    @Bean
    HistoryReader historyReader(
            NamedParameterJdbcOperations historyOperations, JdbcAggregateTemplate aggregates, JsonMapper mapper) {
        return new HistoryReader(JdbcClient.create(historyOperations), aggregates, mapper);
    }

    @Bean
    HistoryAvailability historyCondition(InstantSource clock) {
        return new HistoryAvailability(clock);
    }

    @Bean
    HistoryWriter historyFeeder(
            HistoryQueue historyQueue,
            HikariDataSource historyWriting,
            HistorySettings settings,
            InstantSource clock,
            JsonMapper mapper,
            MeterRegistry registry) {
        HistoryStore store = new PostgresHistoryStore(historyWriting, settings, clock, mapper);
        HistoryWriter historyWriter = new HistoryWriter(historyQueue, store);
        Gauge.builder(
                        "concordat.history.lag",
                        historyWriter,
                        writer -> writer.lag().toMillis() / 1000.0)
                .description("Seconds that the oldest completed transaction has been waiting to be written to the"
                        + " history")
                .register(registry);
        return historyWriter;
    }

    @Bean(destroyMethod = "close")
    Loop historyLoop(HistoryWriter historyWriter, HistoryAvailability availability, HistoryQueue historyQueue) {
        return HistoryWriterLoop.start(historyWriter, availability, historyQueue);
    }

    @Bean(destroyMethod = "close")
    HikariDataSource historyPurging(HistorySettings settings) {
        return HistoryDataSources.openForPurge(settings);
    }

    @Bean(destroyMethod = "close")
    Loop historyPurgeLoop(
            HikariDataSource historyPurging,
            HistoryWriter historyWriter,
            HistorySettings settings,
            InstantSource clock,
            MeterRegistry registry) {
        HistoryPurge purge = new HistoryPurge(historyPurging, settings.retention(), clock);
        Gauge.builder(
                        "concordat.history.oldest.age.seconds",
                        () -> purge.oldestAge().toSeconds())
                .description("Seconds since the oldest row of the history ended; 0 except on the leader")
                .register(registry);
        Gauge.builder(
                        "concordat.history.keep.seconds",
                        () -> settings.retention().toSeconds())
                .description("The value of concordat.history.keep")
                .register(registry);
        return HistoryPurgeLoop.start(purge, historyWriter::isActive);
    }

    @Bean
    HistoryHealth history(HistoryWriter historyWriter, HistoryAvailability availability) {
        return new HistoryHealth(historyWriter, availability);
    }

    /** Returns a fixed dialect, because detecting it needs the database, which may be unavailable. */
    @Bean
    @Override
    public JdbcDialect jdbcDialect(NamedParameterJdbcOperations operations) {
        return JdbcPostgresDialect.INSTANCE;
    }

    @Override
    protected Set<Class<?>> getInitialEntitySet() {
        return Set.of(OperatorAction.class, Gap.class);
    }
}
