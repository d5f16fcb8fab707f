package dev.concordat.participant.internal.jdbc.pool;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import dev.concordat.participant.internal.jdbc.dialect.NoConnectionException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import javax.sql.DataSource;

/** The dedicated pool wherever HikariCP is on the class path, whichever pool the application uses. */
final class DedicatedHikariPool extends HikariDataSource implements DedicatedPool {

    private static final long MIN_TIMEOUT_MILLIS = 250;

    /** After the loss of a host, each idle connection takes this long to fail. */
    private static final long VALIDATION_MILLIS = 2_000;

    private DedicatedHikariPool() {}

    static DedicatedPool create(Settings settings, ApplicationPool application, DataSource connections) {
        DedicatedHikariPool pool = new DedicatedHikariPool();
        pool.setPoolName(settings.name());
        pool.setDataSource(connections);
        // Not used to connect. With it, HikariCP sets network timeouts on the calling thread, which Connector/J needs.
        pool.setJdbcUrl("mysql");
        pool.setMaximumPoolSize(settings.size());
        pool.setMinimumIdle(settings.idle());
        if (!application.maxLifetime().isZero()) {
            pool.setMaxLifetime(application.maxLifetime().toMillis());
        }
        if (!application.keepalive().isZero()) {
            pool.setKeepaliveTime(application.keepalive().toMillis());
        }
        // Callers retry, so an unreachable database must not block their threads for long.
        pool.setConnectionTimeout(Math.min(
                application.connectionTimeout().toMillis(),
                Math.max(MIN_TIMEOUT_MILLIS, settings.timeout().toMillis())));
        pool.setValidationTimeout(VALIDATION_MILLIS);
        // The application's own pool reports a database that is unreachable at startup.
        pool.setInitializationFailTimeout(-1);
        return pool;
    }

    /** HikariCP's timeout has a cause if the database has refused a connection, and waiting longer would not help. */
    @Override
    public Connection getConnection() throws SQLException {
        TransactionWait wait = new TransactionWait();
        while (true) {
            try {
                return super.getConnection();
            } catch (SQLException e) {
                if (!(e instanceof SQLTransientConnectionException) || e.getCause() != null || !wait.continues()) {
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

    @Override
    public synchronized void grow() {
        setMaximumPoolSize(getMaximumPoolSize() + 1);
    }
}
