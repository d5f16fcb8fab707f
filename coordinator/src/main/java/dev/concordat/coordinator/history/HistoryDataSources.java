package dev.concordat.coordinator.history;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import java.time.Duration;

/** Creates the connection pools for the history database. They are small and connect only on demand. */
final class HistoryDataSources {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    /** In seconds. It tolerates a slow database but gives up on one that never responds. */
    private static final String STATEMENT_TIMEOUT_SECONDS = "60";

    private static final String SOCKET_TIMEOUT_SECONDS = "75";

    private HistoryDataSources() {}

    static HikariDataSource open(String name, int maxSize, HistorySettings settings) {
        return open(name, maxSize, settings, "-c lock_timeout=10s");
    }

    /**
     * Opens the purge's pool. It barely waits for locks, because the writer would queue behind the waiting request. It
     * uses indexes whatever the statistics say, because a partition can have tens of millions of rows.
     */
    static HikariDataSource openForPurge(HistorySettings settings) {
        return open("history-purge", 1, settings, "-c lock_timeout=100ms -c enable_seqscan=off -c jit=off");
    }

    private static HikariDataSource open(String name, int maxSize, HistorySettings settings, String options) {
        HikariConfig config = new HikariConfig();
        config.setPoolName(name);
        config.setJdbcUrl(settings.url());
        config.setUsername(settings.username());
        config.setPassword(settings.password().get());
        config.setCredentialsProvider(
                () -> Credentials.of(settings.username(), settings.password().get()));
        config.setMaximumPoolSize(maxSize);
        config.setMinimumIdle(0);
        config.setIdleTimeout(IDLE_TIMEOUT.toMillis());
        config.setConnectionTimeout(CONNECT_TIMEOUT.toMillis());
        config.setInitializationFailTimeout(-1);
        config.addDataSourceProperty("ApplicationName", "concordat " + name);
        config.addDataSourceProperty("connectTimeout", String.valueOf(CONNECT_TIMEOUT.toSeconds()));
        config.addDataSourceProperty("socketTimeout", SOCKET_TIMEOUT_SECONDS);
        config.addDataSourceProperty("options", "-c statement_timeout=" + STATEMENT_TIMEOUT_SECONDS + "s " + options);
        return new HikariDataSource(config);
    }
}
