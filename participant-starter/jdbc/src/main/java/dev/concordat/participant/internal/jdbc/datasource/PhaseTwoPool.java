package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.connection.FilterBypass;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import dev.concordat.participant.internal.jdbc.dialect.NoConnectionException;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.pool.ApplicationPool;
import dev.concordat.participant.internal.jdbc.pool.DedicatedPool;
import dev.concordat.participant.internal.jdbc.pool.Login;
import dev.concordat.participant.internal.jdbc.watch.SessionProbe;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * Provides the connections that finish branches in one of the application's databases. They are never bound to a
 * branch. With a supported {@link ApplicationPool} they have their own pool, so requests that wait for a prepared branch
 * cannot take them. It is not a DataSource bean, which would interfere with the application's.
 */
public final class PhaseTwoPool implements AutoCloseable {

    /** What to do about a pool that is shared. */
    static final String REMEDY = "Use " + ApplicationPool.SUPPORTED
            + ", and let a custom wrapper around it extend DelegatingDataSource or implement unwrap().";

    private static final Logger LOG = LoggerFactory.getLogger(PhaseTwoPool.class);
    private static final int DEFAULT_POOL_SIZE = 10;

    private final DataSource applicationDataSource;
    private final @Nullable ApplicationPool applicationPool;
    private final DataSource dataSource;
    private final DataSource status;
    private volatile boolean limitsLockWaits;
    private volatile @Nullable Login login;
    private volatile boolean keepsLogin;

    /** Creates a pool of at most {@code size} connections, with {@code timeout} as the connection timeout. */
    PhaseTwoPool(String source, DataSource applicationDataSource, int size, Duration timeout) {
        this(applicationDataSource, new DedicatedPool.Settings("concordat-phase-two-" + source, size, 0, timeout));
        if (isShared()) {
            LOG.warn(
                    "The DataSource is not a supported pool, so phase two and snapshots share its connections with the"
                            + " application. Requests that wait for a prepared branch can then block its commit."
                            + " Snapshots are refused on it, dataSource={}, type={}, remedy={}",
                    source,
                    applicationDataSource.getClass().getName(),
                    REMEDY);
        }
    }

    private PhaseTwoPool(DataSource applicationDataSource, DedicatedPool.Settings settings) {
        ApplicationPool pool = ApplicationPool.of(applicationDataSource).orElse(null);
        this.applicationDataSource = applicationDataSource;
        this.applicationPool = pool;
        this.login = pool == null ? null : pool.login();
        this.dataSource = create(settings);
        this.status = create(new DedicatedPool.Settings(settings.name() + "-status", 1, 0, Wait.SILENCE));
    }

    private DataSource create(DedicatedPool.Settings settings) {
        ApplicationPool pool = applicationPool;
        return pool == null
                ? new Shared(applicationDataSource)
                : DedicatedPool.create(
                        settings,
                        pool,
                        () -> limitsLockWaits ? nextLogin(pool).limitingLockWaits(Wait.PHASE_TWO) : nextLogin(pool));
    }

    /** Gives all later connections a lock timeout. Call it once it is known that no pooler shares their sessions. */
    void limitLockWaits() {
        if (!limitsLockWaits) {
            limitsLockWaits = true;
            reconnect();
        }
    }

    /** Returns a probe that logs in for each query. A pool would delay the server's refusal until it looked like silence. */
    SessionProbe probe(Dialects dialects) {
        ApplicationPool pool = applicationPool;
        DataSource logins = new DelegatingDataSource(dataSource) {
            @Override
            public Connection getConnection() throws SQLException {
                return pool == null
                        ? super.getConnection()
                        : FilterBypass.wrap(nextLogin(pool).open());
            }
        };
        return new SessionProbe(logins, dialects);
    }

    /** Returns the connections for status queries. They are those of phase two, unless long waits may have taken all of them. */
    DataSource forStatus(BooleanSupplier hasLongWaits) {
        return new DelegatingDataSource(dataSource) {
            @Override
            public Connection getConnection() throws SQLException {
                if (!hasLongWaits.getAsBoolean()) {
                    try {
                        return super.getConnection();
                    } catch (NoConnectionException e) {
                        if (!hasLongWaits.getAsBoolean()) {
                            throw e;
                        }
                    }
                }
                return status.getConnection();
            }
        };
    }

    /** Creates another pool of the same database, for long work that must not take the connections of phase two. */
    public PhaseTwoPool separate(String name, int size, int idle, Duration timeout) {
        return new PhaseTwoPool(applicationDataSource, new DedicatedPool.Settings(name, size, idle, timeout));
    }

    private Login nextLogin(ApplicationPool pool) {
        Login current = pool.login();
        Login previous = Objects.requireNonNull(login);
        if (Objects.equals(current.user(), previous.user())) {
            // Keeps the last password of this user, for the time after the pool has changed to another.
            login = current;
            return current;
        }
        return keepsLogin ? previous : current;
    }

    /** Returns whether these connections come from the application's pool. */
    boolean isShared() {
        return applicationPool == null;
    }

    /**
     * Returns whether the user of the application's pool has changed since this object was created or last adopted a
     * new login.
     */
    boolean hasLoginChanged() {
        Login previous = login;
        return applicationPool != null
                && previous != null
                && !Objects.equals(applicationPool.login().user(), previous.user());
    }

    /**
     * Records that the application's pool now uses another database user.
     *
     * @param separatePool whether the new user has separate phase-two connections. If so, these connections keep the previous
     *     user, which owns the branches that it prepared
     */
    void onLoginChanged(boolean separatePool) {
        keepsLogin |= separatePool;
        if (!keepsLogin && applicationPool != null) {
            login = applicationPool.login();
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

    public DataSource dataSource() {
        return dataSource;
    }

    /** Opens a connection like the application's, without starting or using a supported pool. */
    Connection openUnpooled() throws SQLException {
        return applicationPool == null
                ? applicationDataSource.getConnection()
                : applicationPool.login().connector().get();
    }

    /** Retires the pooled connections as they become idle. A DataSource that is shared with the application is left alone. */
    public void reconnect() {
        for (DataSource connections : List.of(dataSource, status)) {
            if (connections instanceof DedicatedPool pool) {
                pool.reconnect();
            }
        }
    }

    /** Returns the size of the application's pool, or a typical size if it is unknown. */
    int applicationPoolSize() {
        return applicationPool == null || applicationPool.size() <= 0 ? DEFAULT_POOL_SIZE : applicationPool.size();
    }

    /** Returns whether the application has closed the pool from which this one is derived. */
    boolean isApplicationPoolClosed() {
        return applicationPool != null && applicationPool.isClosed();
    }

    /** Closes the application's pool, which aborts the work on its connections. */
    void closeApplicationPool() {
        try {
            if (applicationPool != null) {
                applicationPool.close();
            }
        } catch (Exception e) {
            LOG.warn("Could not close the application's pool", e);
        }
    }

    @Override
    public void close() {
        for (DataSource connections : List.of(dataSource, status)) {
            if (connections instanceof DedicatedPool pool) {
                pool.close();
            }
        }
    }

    /** The application's DataSource, which commits automatically, times out and fails as a {@link DedicatedPool} does. */
    private static final class Shared extends DelegatingDataSource {

        Shared(DataSource target) {
            super(target);
        }

        @Override
        public Connection getConnection() throws SQLException {
            try {
                Connection connection = super.getConnection();
                return FilterBypass.wrap(
                        BorrowedConnection.restoring(connection, NetworkTimeouts.lower(connection, Wait.PHASE_TWO)));
            } catch (SQLException e) {
                throw new NoConnectionException(e);
            }
        }
    }
}
