package dev.concordat.participant.internal.jdbc.datasource;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import com.zaxxer.hikari.util.Credentials;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the connections that finish branches in one of the application's databases. They are never bound to a
 * branch, and have their own pool if the application uses HikariCP. That pool copies the application's initialization
 * SQL, schema, catalog and driver settings, and uses the current credentials of the application's pool, however they
 * were changed. It is not a DataSource bean, which would interfere with the application's.
 */
public final class PhaseTwoPool implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PhaseTwoPool.class);
    private static final int DEFAULT_POOL_SIZE = 10;
    private static final String NAME = "concordat-phase-two";

    private final DataSource applicationDataSource;
    private final DataSource dataSource;
    private final @Nullable HikariDataSource applicationPool;
    private final @Nullable HikariDataSource dedicatedPool;
    private volatile @Nullable Credentials login;
    private volatile boolean keepsLogin;

    /** Creates a pool of at most {@code size} connections, with {@code timeout} as the connection timeout. */
    PhaseTwoPool(String source, DataSource applicationDataSource, int size, Duration timeout) throws SQLException {
        this.applicationDataSource = applicationDataSource;
        if (applicationDataSource.isWrapperFor(HikariDataSource.class)) {
            this.applicationPool = applicationDataSource.unwrap(HikariDataSource.class);
            this.dedicatedPool = new HikariCredentials.Pool(this::credentials);
            configure(dedicatedPool, applicationPool, size, timeout);
            this.login = applicationCredentials();

            this.dataSource = dedicatedPool;
        } else {
            LOG.warn(
                    "The DataSource is not a HikariCP pool, so phase two shares its"
                            + " connections with the application, dataSource={}, type={}",
                    source,
                    applicationDataSource.getClass().getName());
            this.applicationPool = null;
            this.dedicatedPool = null;
            this.dataSource = applicationDataSource;
        }
    }

    private static void configure(HikariConfig config, HikariDataSource applicationPool, int size, Duration timeout) {
        config.setPoolName(applicationPool.getPoolName() == null ? NAME : NAME + "-" + applicationPool.getPoolName());
        config.setJdbcUrl(applicationPool.getJdbcUrl());
        config.setDataSource(applicationPool.getDataSource());
        config.setDataSourceClassName(applicationPool.getDataSourceClassName());
        config.setDataSourceJNDI(applicationPool.getDataSourceJNDI());
        config.setDataSourceProperties(applicationPool.getDataSourceProperties());
        if (applicationPool.getDriverClassName() != null) {
            config.setDriverClassName(applicationPool.getDriverClassName());
        }
        config.setCredentials(applicationPool.getCredentials());
        config.setConnectionInitSql(applicationPool.getConnectionInitSql());
        config.setSchema(applicationPool.getSchema());
        config.setCatalog(applicationPool.getCatalog());
        config.setConnectionTestQuery(applicationPool.getConnectionTestQuery());
        config.setMaxLifetime(applicationPool.getMaxLifetime());
        config.setAutoCommit(true);
        config.setMaximumPoolSize(size);
        config.setMinimumIdle(0);
        // Callers retry, so an unreachable database must not block their threads for long.
        config.setConnectionTimeout(
                Math.min(applicationPool.getConnectionTimeout(), Math.max(250, timeout.toMillis())));
        // The application's own pool reports a database that is unreachable at startup.
        config.setInitializationFailTimeout(-1);
    }

    /** Creates a separate pool for snapshots, so that long reads cannot take the connections of phase two. */
    PhaseTwoPool forSnapshots(String source, int size, int idle, Duration timeout) throws SQLException {
        PhaseTwoPool copy = new PhaseTwoPool(source, applicationDataSource, size, timeout);
        if (copy.dedicatedPool != null) {
            copy.dedicatedPool.setPoolName(copy.dedicatedPool.getPoolName().replace(NAME, "concordat-snapshots"));
            copy.dedicatedPool.setMinimumIdle(idle);
        }
        return copy;
    }

    private @Nullable Credentials applicationCredentials() {
        return applicationPool == null ? null : HikariCredentials.of(applicationPool);
    }

    private @Nullable Credentials credentials() {
        return isFormerLogin() ? login : applicationCredentials();
    }

    /**
     * Returns whether the user of the application's pool has changed since this object was created or last adopted a
     * new login.
     */
    boolean hasLoginChanged() {
        Credentials current = applicationCredentials();
        Credentials previous = login;
        return current != null && previous != null && !Objects.equals(current.getUsername(), previous.getUsername());
    }

    /**
     * Records that the application's pool now uses another database user.
     *
     * @param separatePool whether the new user has separate phase-two connections. If so, these connections keep the previous
     *     user, which owns the branches that it prepared
     */
    void onLoginChanged(boolean separatePool) {
        keepsLogin |= separatePool;
        if (!keepsLogin) {
            login = applicationCredentials();
        }
    }

    /** Returns whether these connections keep a login that the application's pool no longer uses. */
    boolean isFormerLogin() {
        return keepsLogin && hasLoginChanged();
    }

    /** Returns the application's DataSource from which these connections are derived. */
    DataSource applicationDataSource() {
        return applicationDataSource;
    }

    DataSource dataSource() {
        return dataSource;
    }

    /** Retires the pooled connections as they become idle. A DataSource that is shared with the application is left alone. */
    void reconnect() {
        HikariPoolMXBean pool = dedicatedPool == null ? null : dedicatedPool.getHikariPoolMXBean();
        if (pool != null) {
            pool.softEvictConnections();
        }
    }

    /** Returns the size of the application's pool, or a typical size if it is unknown. */
    int applicationPoolSize() {
        return applicationPool == null ? DEFAULT_POOL_SIZE : applicationPool.getMaximumPoolSize();
    }

    /** Returns whether the application has closed the pool from which this one is derived. */
    boolean isApplicationPoolClosed() {
        return applicationPool != null && applicationPool.isClosed();
    }

    /** Closes the application's pool, which aborts the work on its connections. */
    void closeApplicationPool() {
        if (applicationPool != null) {
            applicationPool.close();
        }
    }

    @Override
    public void close() {
        if (dedicatedPool != null) {
            dedicatedPool.close();
        }
    }
}
