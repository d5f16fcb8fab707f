package dev.concordat.participant.internal.jdbc.pool;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.jdbc.dialect.NoConnectionException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import javax.sql.DataSource;

/** The dedicated pool wherever HikariCP is on the class path, whichever pool the application uses. */
final class DedicatedHikariPool extends HikariDataSource implements DedicatedPool {

    private static final long MIN_TIMEOUT_MILLIS = 250;

    private final Duration requestTimeout;

    private DedicatedHikariPool(Duration requestTimeout) {
        this.requestTimeout = requestTimeout;
    }

    static DedicatedPool create(Settings settings, ApplicationPool application, DataSource connections) {
        DedicatedHikariPool pool = new DedicatedHikariPool(application.connectionTimeout());
        pool.setPoolName(settings.name());
        pool.setDataSource(connections);
        // Not used to connect. With it, HikariCP sets network timeouts on the calling thread, which Connector/J needs.
        pool.setJdbcUrl("mysql");
        pool.setMaximumPoolSize(settings.size());
        pool.setMinimumIdle(settings.idle());
        if (!application.maxLifetime().isZero()) {
            pool.setMaxLifetime(application.maxLifetime().toMillis());
        }
        // Callers retry, so an unreachable database must not block their threads for long.
        pool.setConnectionTimeout(Math.min(
                application.connectionTimeout().toMillis(),
                Math.max(MIN_TIMEOUT_MILLIS, settings.timeout().toMillis())));
        // The application's own pool reports a database that is unreachable at startup.
        pool.setInitializationFailTimeout(-1);
        return pool;
    }

    /**
     * A request in a global transaction has no retry, so it waits as long as for the application's pool, unless the
     * database has refused a connection or the transaction has timed out.
     */
    @Override
    public Connection getConnection() throws SQLException {
        long start = System.nanoTime();
        while (true) {
            try {
                return super.getConnection();
            } catch (SQLException e) {
                if (!(e instanceof SQLTransientConnectionException)
                        || e.getCause() != null
                        || Duration.ofNanos(System.nanoTime() - start).compareTo(requestTimeout) >= 0
                        || BranchScope.current()
                                .map(scope -> scope.timeLeft().isZero())
                                .orElse(true)) {
                    throw new NoConnectionException(e);
                }
            }
        }
    }

    @Override
    public void reconnect() {
        HikariPoolMXBean started = getHikariPoolMXBean();
        if (started != null) {
            started.softEvictConnections();
        }
    }
}
