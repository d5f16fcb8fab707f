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
public final class PhaseTwoDatabase implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PhaseTwoDatabase.class);
    private static final int USUAL_SIZE = 10;
    private static final String NAME = "concordat-phase-two";

    private final DataSource plain;
    private final DataSource dataSource;
    private final @Nullable HikariDataSource application;
    private final @Nullable HikariDataSource own;
    private volatile @Nullable Credentials login;
    private volatile boolean keepsLogin;

    /** Creates a pool of at most {@code size} connections, with {@code patience} as the connection timeout. */
    PhaseTwoDatabase(String source, DataSource plain, int size, Duration patience) throws SQLException {
        this.plain = plain;
        if (plain.isWrapperFor(HikariDataSource.class)) {
            this.application = plain.unwrap(HikariDataSource.class);
            this.own = new HikariCredentials.Pool(this::credentials);
            configure(own, application, size, patience);
            this.login = current();

            this.dataSource = own;
        } else {
            LOG.warn(
                    "The DataSource is not a HikariCP pool, so phase two shares its"
                            + " connections with the application, dataSource={}, type={}",
                    source,
                    plain.getClass().getName());
            this.application = null;
            this.own = null;
            this.dataSource = plain;
        }
    }

    private static void configure(HikariConfig config, HikariDataSource application, int size, Duration patience) {
        config.setPoolName(application.getPoolName() == null ? NAME : NAME + "-" + application.getPoolName());
        config.setJdbcUrl(application.getJdbcUrl());
        config.setDataSource(application.getDataSource());
        config.setDataSourceClassName(application.getDataSourceClassName());
        config.setDataSourceJNDI(application.getDataSourceJNDI());
        config.setDataSourceProperties(application.getDataSourceProperties());
        if (application.getDriverClassName() != null) {
            config.setDriverClassName(application.getDriverClassName());
        }
        config.setCredentials(application.getCredentials());
        config.setConnectionInitSql(application.getConnectionInitSql());
        config.setSchema(application.getSchema());
        config.setCatalog(application.getCatalog());
        config.setConnectionTestQuery(application.getConnectionTestQuery());
        config.setMaxLifetime(application.getMaxLifetime());
        config.setAutoCommit(true);
        config.setMaximumPoolSize(size);
        config.setMinimumIdle(0);
        // Callers retry, so an unreachable database must not block their threads for long.
        config.setConnectionTimeout(Math.min(application.getConnectionTimeout(), Math.max(250, patience.toMillis())));
        // The application's own pool reports a database that is unreachable at startup.
        config.setInitializationFailTimeout(-1);
    }

    private @Nullable Credentials current() {
        return application == null ? null : HikariCredentials.of(application);
    }

    private @Nullable Credentials credentials() {
        return isFormerLogin() ? login : current();
    }

    /**
     * Returns whether the user of the application's pool has changed since this object was created or last adopted a
     * new login.
     */
    boolean hasAnotherLogin() {
        Credentials now = current();
        Credentials before = login;
        return now != null && before != null && !Objects.equals(now.getUsername(), before.getUsername());
    }

    /**
     * Records that the application's pool now uses another database user.
     *
     * @param apart whether the new user has separate phase-two connections. If so, these connections keep the previous
     *     user, which owns the branches that it prepared
     */
    void loginHasChanged(boolean apart) {
        keepsLogin |= apart;
        if (!keepsLogin) {
            login = current();
        }
    }

    /** Returns whether these connections keep a login that the application's pool no longer uses. */
    boolean isFormerLogin() {
        return keepsLogin && hasAnotherLogin();
    }

    /** Returns the application's DataSource from which these connections are derived. */
    DataSource plain() {
        return plain;
    }

    DataSource dataSource() {
        return dataSource;
    }

    /** Retires the pooled connections as they become idle. A DataSource that is shared with the application is left alone. */
    void reconnect() {
        HikariPoolMXBean pool = own == null ? null : own.getHikariPoolMXBean();
        if (pool != null) {
            pool.softEvictConnections();
        }
    }

    /** Returns the size of the application's pool, or a typical size if it is unknown. */
    int applicationSize() {
        return application == null ? USUAL_SIZE : application.getMaximumPoolSize();
    }

    /** Returns whether the application has closed the pool from which this one is derived. */
    boolean isOrphan() {
        return application != null && application.isClosed();
    }

    /** Closes the application's pool, which aborts the work on its connections. */
    void closeApplication() {
        if (application != null) {
            application.close();
        }
    }

    @Override
    public void close() {
        if (own != null) {
            own.close();
        }
    }
}
