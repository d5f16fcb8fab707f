package dev.concordat.coordinator.history;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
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
        HikariConfig config = new HikariConfig();
        config.setPoolName(name);
        config.setJdbcUrl(settings.url());
        config.setUsername(settings.username());
        config.setPassword(settings.password());
        config.setMaximumPoolSize(maxSize);
        config.setMinimumIdle(0);
        config.setIdleTimeout(IDLE_TIMEOUT.toMillis());
        config.setConnectionTimeout(CONNECT_TIMEOUT.toMillis());
        config.setInitializationFailTimeout(-1);
        config.addDataSourceProperty("ApplicationName", "concordat " + name);
        config.addDataSourceProperty("connectTimeout", String.valueOf(CONNECT_TIMEOUT.toSeconds()));
        config.addDataSourceProperty("socketTimeout", SOCKET_TIMEOUT_SECONDS);
        config.addDataSourceProperty(
                "options", "-c statement_timeout=" + STATEMENT_TIMEOUT_SECONDS + "s -c lock_timeout=10s");
        return new HikariDataSource(config);
    }
}
