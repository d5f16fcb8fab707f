package dev.concordat.coordinator.history;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.time.Duration;

/** Creates the connection pools for the history database. They are small and connect only on demand. */
final class Pools {

    private static final Duration CONNECTING = Duration.ofSeconds(3);
    private static final Duration IDLE = Duration.ofMinutes(1);

    /** In seconds. It tolerates a slow database but gives up on one that never responds. */
    private static final String LONGEST_STATEMENT = "60";

    private static final String LONGEST_SILENCE = "75";

    private Pools() {}

    static HikariDataSource open(String name, int most, HistorySettings settings) {
        HikariConfig config = new HikariConfig();
        config.setPoolName(name);
        config.setJdbcUrl(settings.url());
        config.setUsername(settings.username());
        config.setPassword(settings.password());
        config.setMaximumPoolSize(most);
        config.setMinimumIdle(0);
        config.setIdleTimeout(IDLE.toMillis());
        config.setConnectionTimeout(CONNECTING.toMillis());
        config.setInitializationFailTimeout(-1);
        config.addDataSourceProperty("ApplicationName", "concordat " + name);
        config.addDataSourceProperty("connectTimeout", String.valueOf(CONNECTING.toSeconds()));
        config.addDataSourceProperty("socketTimeout", LONGEST_SILENCE);
        config.addDataSourceProperty("options", "-c statement_timeout=" + LONGEST_STATEMENT + "s -c lock_timeout=10s");
        return new HikariDataSource(config);
    }
}
