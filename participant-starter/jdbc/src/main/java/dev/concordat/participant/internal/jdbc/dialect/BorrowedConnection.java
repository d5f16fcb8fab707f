package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.util.StringUtils;

/**
 * Makes every change to a pool's connection, and undoes it: the connection goes back as it was found, or is destroyed.
 * Pools cannot be relied on for this. Tomcat's resets nothing, so a later write would be acknowledged and never committed.
 * Used by one thread at a time, except for {@link #discard}.
 */
public final class BorrowedConnection implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BorrowedConnection.class);

    private final Connection connection;
    private final Setting<Boolean> autoCommit;
    private final Setting<Boolean> readOnly;
    private final Setting<Integer> isolation;
    private final Setting<Integer> networkTimeout;

    /** The latest comes first, because SQL and JDBC can both change the schema. */
    private final Deque<Sql.Action> resets = new ArrayDeque<>(0);

    private final Map<String, String> originals = new ConcurrentHashMap<>();
    private NetworkTimeouts.Limit limit = NetworkTimeouts.Limit.NONE;
    private boolean restoresSchema;
    private volatile boolean unrestorable;
    private volatile @Nullable LockingSession locking;
    private volatile boolean discardOnClose;
    private boolean idle;
    private boolean closed;

    /** Work on a connection that has a result. */
    @FunctionalInterface
    public interface Work<T> {
        T run() throws SQLException;
    }

    /** Starts to record changes. Sends nothing, and does not fetch a lazy connection. */
    public BorrowedConnection(Connection connection) {
        this(connection, null);
    }

    BorrowedConnection(Connection connection, @Nullable LockingSession locking) {
        this.locking = locking;
        this.connection = connection;
        this.autoCommit = new Setting<>(connection::getAutoCommit, connection::setAutoCommit);
        // Spring assumes the same, and Connector/J would query the server.
        this.readOnly = new Setting<>(() -> false, connection::setReadOnly);
        this.isolation = new Setting<>(connection::getTransactionIsolation, connection::setTransactionIsolation);
        this.networkTimeout = new Setting<>(
                connection::getNetworkTimeout, millis -> connection.setNetworkTimeout(Runnable::run, millis));
    }

    /** Borrows a connection in auto-commit mode, whatever the pool's default. Closing it restores that default. */
    public static Connection autoCommitting(DataSource pool) throws SQLException {
        Connection connection = pool.getConnection();
        try {
            return connection.getAutoCommit() ? connection : restoring(connection);
        } catch (SQLException | RuntimeException e) {
            JdbcUtils.closeConnection(connection);
            throw e;
        }
    }

    /** Returns a view in auto-commit mode whose {@code close()} undoes this and all changes made through the view. */
    public static Connection restoring(Connection connection) throws SQLException {
        return restoring(connection, NetworkTimeouts.Limit.NONE);
    }

    /** Like {@link #restoring(Connection)}; {@code close()} also ends the limit. */
    public static Connection restoring(Connection connection, NetworkTimeouts.Limit limit) throws SQLException {
        BorrowedConnection borrowed = new BorrowedConnection(connection);
        borrowed.restoreOnClose(limit);
        try {
            borrowed.setAutoCommit(true);
        } catch (SQLException | RuntimeException e) {
            discard(connection);
            JdbcUtils.closeConnection(connection);
            throw e;
        }
        return borrowed.view();
    }

    /** Returns the pool's connection. Closing it directly restores nothing. */
    public Connection connection() {
        return connection;
    }

    /** Returns a connection whose setters and {@code close()} are those of this object. */
    public Connection view() {
        return BorrowedView.of(this);
    }

    public void setAutoCommit(boolean on) throws SQLException {
        autoCommit.set(on);
    }

    public void setReadOnly(boolean on) throws SQLException {
        readOnly.set(on);
    }

    /** Returns the level, which spares {@link #setTransactionIsolation} its own query. */
    public int getTransactionIsolation() throws SQLException {
        return isolation.get();
    }

    /** Returns the isolation level that the connection had before its first change. */
    public int initialIsolation() throws SQLException {
        return isolation.found == null ? isolation.get() : isolation.found;
    }

    public void setTransactionIsolation(int level) throws SQLException {
        isolation.set(level);
    }

    /**
     * Sets the level of the session that this lazy connection has just fetched. A lazy connection skips a level that equals the
     * default which it assumes, although the session may have another.
     */
    public void setFetchedIsolation(Connection fetched, int level) throws SQLException {
        int found = fetched.getTransactionIsolation();
        if (found != level) {
            resets.push(() -> fetched.setTransactionIsolation(found));
            fetched.setTransactionIsolation(level);
        }
    }

    /** Repeats a call of the application, which resets the catalog itself or leaves that to its pool. */
    public void setCatalog(String catalog) throws SQLException {
        connection.setCatalog(catalog);
    }

    /** Like {@link #setCatalog}, for the schema. */
    public void setSchema(String schema) throws SQLException {
        connection.setSchema(schema);
    }

    /**
     * Reads the catalog and schema before the application changes them, so that {@link #close} can restore them.
     *
     * @param session the connection, or the target of a lazy one that is being fetched
     */
    public void rememberSchema(DriverView driver, Connection session) throws SQLException {
        if (restoresSchema) {
            return;
        }
        Optional<String> sql = driver.schemaResetSql(session);
        if (sql.isPresent()) {
            restoreSchemaBy(() -> inAutoCommit(connection, () -> {
                Sql.execute(connection, sql.get());
                return true;
            }));
            return;
        }
        // A driver reports a schema only if that is its term for a database.
        String catalog = session.getCatalog();
        String schema = session.getSchema();
        if (StringUtils.hasLength(schema)) {
            restoreSchemaBy(() -> connection.setSchema(schema));
        } else if (StringUtils.hasLength(catalog)) {
            rememberCatalog(catalog);
        }
    }

    /** Makes {@link #close} return to this catalog, unless an earlier one is remembered. */
    public void rememberCatalog(String catalog) {
        if (!restoresSchema) {
            restoreSchemaBy(() -> connection.setCatalog(catalog));
        }
    }

    private void restoreSchemaBy(Sql.Action reset) {
        restoresSchema = true;
        resets.push(reset);
    }

    /** Makes {@link #close} restore these values, except where an earlier one is remembered. */
    public void rememberVariables(SessionVariables variables, Map<String, String> values) {
        Map<String, String> added = new HashMap<>(values);
        added.keySet().removeAll(originals.keySet());
        if (added.isEmpty()) {
            return;
        }
        originals.putAll(added);
        resets.push(() -> {
            added.keySet().retainAll(originals.keySet());
            if (!added.isEmpty()) {
                inAutoCommit(connection, () -> {
                    variables.write(connection, added);
                    return true;
                });
            }
        });
    }

    /** Returns the variables that {@link #close} restores. */
    public Map<String, String> rememberedVariables() {
        return Collections.unmodifiableMap(originals);
    }

    /** Leaves the variables as they are, because the application's own resets have reached this session. */
    public void forgetVariables() {
        originals.clear();
    }

    /** Whether {@link #close} undoes {@code setCatalog} and {@code setSchema}. */
    public boolean restoresSchema() {
        return restoresSchema;
    }

    public void setNetworkTimeout(int millis) throws SQLException {
        networkTimeout.set(millis);
    }

    /** Makes {@link #close} end this limit, after the statements that restore the connection. Call it at most once. */
    public void restoreOnClose(NetworkTimeouts.Limit own) {
        limit = own;
    }

    /** Forwards the application's call, which names its own executor. */
    public void setNetworkTimeout(Executor executor, int millis) throws SQLException {
        networkTimeout.set(millis, value -> connection.setNetworkTimeout(executor, value));
    }

    /** Forwards the application's call. */
    public void abort(Executor executor) throws SQLException {
        connection.abort(executor);
    }

    /** Whether a setting differs from what was found. */
    public boolean isChanged() {
        return autoCommit.changed || readOnly.changed || isolation.changed || networkTimeout.changed;
    }

    /** Records a change to the session that cannot be undone. The session is discarded once its locks are no longer needed. */
    public void markUnrestorable() {
        unrestorable = true;
    }

    public boolean isRestorable() {
        return !unrestorable;
    }

    /** Makes {@link #close} end the session, with any locks. */
    public void discardOnClose() {
        discardOnClose = true;
    }

    /** Records that the session may hold a lock. {@link #close} then leaves the connection to the result. */
    public synchronized LockingSession markLocking(String releaseSql) throws SQLException {
        LockingSession session = findLockingSession();
        if (session == null) {
            session = new LockingSession(connection, releaseSql);
            locking = session;
        }
        return session;
    }

    /** Returns the session that takes the connection back instead of its pool, if any. */
    public @Nullable LockingSession lockingSession() {
        return locking;
    }

    /** Records that the last transaction has ended. Connector/J would send the rollback of {@link #close} nevertheless. */
    public void markIdle() {
        idle = true;
    }

    /** Rolls back an open transaction, restores or discards the connection, and returns it to its pool. */
    @Override
    public void close() throws SQLException {
        if (closed) {
            return;
        }
        closed = true;
        if (unrestorable && !leaveDiscardToLockingSession()) {
            discardOnClose = true;
        }
        if (discardOnClose) {
            discard(connection);
        } else {
            restore(!idle);
        }
        LockingSession session = locking;
        if (session != null) {
            session.giveBack(discardOnClose || isBroken());
        } else if (discardOnClose) {
            // A pool or wrapper that resets its connection fails now, because the session has ended.
            JdbcUtils.closeConnection(connection);
        } else {
            connection.close();
        }
    }

    private boolean leaveDiscardToLockingSession() {
        try {
            LockingSession session = findLockingSession();
            if (session != null) {
                session.discardAtEnd();
            }
            return session != null;
        } catch (SQLException broken) {
            return false;
        }
    }

    /** The connection may be a view that such a session has lent. */
    private @Nullable LockingSession findLockingSession() throws SQLException {
        return locking == null && connection.isWrapperFor(LockingSession.class)
                ? connection.unwrap(LockingSession.class)
                : locking;
    }

    private boolean isBroken() {
        try {
            return connection.isClosed();
        } catch (SQLException e) {
            discard(connection);
            return true;
        }
    }

    boolean isClosed() throws SQLException {
        return closed || connection.isClosed();
    }

    /** Like {@link #close}, but keeps the connection. */
    public void restore() {
        restore(true);
    }

    /** A failure is not thrown: the connection is gone then, and the outcome of the work must not be hidden. */
    private void restore(boolean rollBack) {
        cleanUpQuietly(connection, () -> {
            if (connection.isClosed()) {
                // Not every pool notices that.
                discard(connection);
                return;
            }
            if (rollBack && !connection.getAutoCommit()) {
                // Turning auto-commit on would commit.
                connection.rollback();
            }
            autoCommit.restore();
            readOnly.restore();
            isolation.restore();
            for (Sql.Action reset : resets) {
                reset.run();
            }
            limit.close();
            networkTimeout.restore();
        });
    }

    /** Commits the work as one transaction, or rolls it back if it fails. */
    public static <T> T inTransaction(Connection connection, Work<T> work) throws SQLException {
        BorrowedConnection borrowed = new BorrowedConnection(connection);
        boolean committed = false;
        try {
            borrowed.setAutoCommit(false);
            T result = work.run();
            connection.commit();
            committed = true;
            return result;
        } finally {
            borrowed.restore(!committed);
        }
    }

    /** Runs the work in auto-commit mode. An open transaction is committed first. */
    public static <T> T inAutoCommit(Connection connection, Work<T> work) throws SQLException {
        BorrowedConnection borrowed = new BorrowedConnection(connection);
        try {
            // Connector/J would send the command even if nothing changes.
            if (!connection.getAutoCommit()) {
                borrowed.setAutoCommit(true);
            }
            return work.run();
        } finally {
            borrowed.restore(false);
        }
    }

    /** Runs the work between the statement that changes the session and the one that undoes the change. */
    public static <T> T withSetting(Connection connection, String set, String reset, Work<T> work) throws SQLException {
        Sql.execute(connection, set);
        return thenCleanUp(connection, work, () -> Sql.execute(connection, reset));
    }

    /** Runs the work and then, in any case, the cleanup. If only the cleanup fails, discards the connection silently. */
    public static <T> T thenCleanUp(Connection connection, Work<T> work, Sql.Action cleanup) throws SQLException {
        try {
            return work.run();
        } finally {
            cleanUpQuietly(connection, cleanup);
        }
    }

    /** Runs the cleanup. If it fails, discards the connection and rethrows the failure. */
    public static void cleanUp(Connection connection, Sql.Action cleanup) throws SQLException {
        try {
            cleanup.run();
        } catch (SQLException | RuntimeException e) {
            discard(connection);
            throw e;
        }
    }

    static void cleanUpQuietly(Connection connection, Sql.Action cleanup) {
        try {
            cleanUp(connection, cleanup);
        } catch (SQLException | RuntimeException e) {
            LOG.debug("Discarded a connection that could not be restored", e);
        }
    }

    /**
     * Ends the session, even while another thread uses it, and makes the pool evict the connection. The server rolls back
     * its transaction unless that is prepared. The caller still closes the connection.
     */
    public static void discard(Connection connection) {
        PoolInternals.markForEviction(connection);
        try {
            abortPhysical(connection);
        } catch (SQLException | RuntimeException e) {
            LOG.debug("Could not abort a connection, which may be closed already", e);
        }
        // HikariCP and c3p0 evict a connection only after a call on it has failed; the others check isClosed() when it
        // returns. MariaDB's driver checks only this overload.
        try {
            JdbcUtils.closeStatement(
                    connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_READ_ONLY));
        } catch (SQLException expected) {
            LOG.trace("A discarded connection is closed", expected);
        }
    }

    /** Bypasses the pool, whose {@code abort} may be missing or may return the dead connection to the pool. */
    private static void abortPhysical(Connection connection) throws SQLException {
        Connection physical = new Dialects().of(connection).physical(connection);
        if (physical == null) {
            connection.abort(Runnable::run);
            return;
        }
        // After an abort alone, a connection to several hosts would reconnect.
        try (physical) {
            physical.abort(Runnable::run);
        }
    }

    @FunctionalInterface
    private interface Setter<T> {
        void set(T value) throws SQLException;
    }

    /** One property of the connection, which is read only before its first change. */
    private static final class Setting<T> {
        private final Work<T> getter;
        private final Setter<T> setter;
        private @Nullable T found;
        private boolean changed;

        Setting(Work<T> getter, Setter<T> setter) {
            this.getter = getter;
            this.setter = setter;
        }

        T get() throws SQLException {
            T value = getter.run();
            if (found == null) {
                found = value;
            }
            return value;
        }

        void set(T value) throws SQLException {
            set(value, setter);
        }

        void set(T value, Setter<T> through) throws SQLException {
            boolean differs = !value.equals(found == null ? get() : found);
            changed |= differs;
            through.set(value);
            changed = differs;
        }

        void restore() throws SQLException {
            if (changed && found != null) {
                setter.set(found);
                changed = false;
            }
        }
    }
}
