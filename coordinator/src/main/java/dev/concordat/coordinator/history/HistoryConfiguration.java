package dev.concordat.coordinator.history;

import com.zaxxer.hikari.HikariDataSource;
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
    private static final Duration PATIENCE_OF_READERS = Duration.ofSeconds(5);

    /** Flyway uses two connections concurrently. */
    private static final int CONNECTIONS_TO_WRITE = 2;

    private static final int CONNECTIONS_TO_READ = 3;

    @Bean
    Backlog historyBacklog(HistorySettings settings, JsonMapper mapper) {
        return new Backlog(new ActionFile(settings.actions(), mapper));
    }

    @Bean(destroyMethod = "close")
    HikariDataSource historyWriting(HistorySettings settings) {
        return Pools.open("history-writing", CONNECTIONS_TO_WRITE, settings);
    }

    @Bean(destroyMethod = "close")
    HikariDataSource historyReading(HistorySettings settings) {
        return Pools.open("history-reading", CONNECTIONS_TO_READ, settings);
    }

    @Bean
    NamedParameterJdbcOperations historyOperations(HikariDataSource historyReading) {
        JdbcTemplate template = new JdbcTemplate(historyReading);
        template.setQueryTimeout((int) PATIENCE_OF_READERS.toSeconds());
        return new NamedParameterJdbcTemplate(template);
    }

    @Bean
    HistoryReader historyReader(
            NamedParameterJdbcOperations historyOperations, JdbcAggregateTemplate aggregates, JsonMapper mapper) {
        return new PostgresReader(JdbcClient.create(historyOperations), aggregates, mapper);
    }

    @Bean
    FeedCondition historyCondition(InstantSource clock) {
        return new FeedCondition(clock);
    }

    @Bean
    Feeder historyFeeder(
            Backlog backlog,
            HikariDataSource historyWriting,
            HistorySettings settings,
            InstantSource clock,
            JsonMapper mapper,
            MeterRegistry registry) {
        HistoryStore store = new PostgresStore(historyWriting, settings, clock, mapper);
        Feeder feeder = new Feeder(backlog, store, settings.keep(), clock);
        Gauge.builder("concordat.history.lag", feeder, fed -> fed.lag().toMillis() / 1000.0)
                .description("Seconds that the oldest completed transaction has been waiting to be written to the"
                        + " history")
                .register(registry);
        return feeder;
    }

    @Bean(destroyMethod = "close")
    FeedLoop historyLoop(Feeder feeder, FeedCondition condition, Backlog backlog) {
        return new FeedLoop(feeder, condition, backlog);
    }

    @Bean
    HistoryHealth history(Feeder feeder, FeedCondition condition) {
        return new HistoryHealth(feeder, condition);
    }

    /** Returns a fixed dialect, because detecting it needs the database, which may be unavailable. */
    @Bean
    @Override
    public JdbcDialect jdbcDialect(NamedParameterJdbcOperations operations) {
        return JdbcPostgresDialect.INSTANCE;
    }

    @Override
    protected Set<Class<?>> getInitialEntitySet() {
        return Set.of(Action.class, Gap.class);
    }
}
