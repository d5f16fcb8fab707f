package dev.concordat.participant.internal.jdbc.connection;

import com.alibaba.druid.proxy.jdbc.ConnectionProxyImpl;
import dev.concordat.participant.internal.detection.Callers;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.util.ClassUtils;

/**
 * Creates the starter's own statements below Druid's filters, whose wall rejects them. All other statements pass the
 * filters. A statement is the starter's if the code that creates it is, which also covers those that it sends through the
 * application's DataSource and {@code JdbcTemplate}.
 */
public final class FilterBypass extends InterceptingConnection implements ConnectionProxy {

    private static final boolean HAS_DRUID = ClassUtils.isPresent(
            "com.alibaba.druid.proxy.jdbc.ConnectionProxyImpl", FilterBypass.class.getClassLoader());

    private final Connection filtered;
    private @Nullable Connection bypassed;

    private FilterBypass(Connection filtered) {
        this.filtered = filtered;
    }

    /** Wraps a connection that may come from Druid, without using it. */
    public static Connection wrap(Connection connection) {
        return HAS_DRUID ? new FilterBypass(connection) : connection;
    }

    @Override
    protected Connection delegate() {
        return filtered;
    }

    @Override
    public Connection getTargetConnection() {
        return filtered;
    }

    @Override
    protected <S extends Statement> S create(Class<S> type, @Nullable String sql, StatementFactory<S> factory)
            throws SQLException {
        return factory.create(statementConnection());
    }

    private Connection statementConnection() throws SQLException {
        Connection unfiltered = Druid.unfiltered(filtered);
        if (unfiltered == null || !Callers.isStarterStatement(InterceptingConnection.class)) {
            return filtered;
        }
        bypassed = unfiltered;
        return unfiltered;
    }

    @Override
    public void setAutoCommit(boolean enabled) throws SQLException {
        filtered.setAutoCommit(enabled);
    }

    @Override
    public void abort(Executor executor) throws SQLException {
        filtered.abort(executor);
    }

    @Override
    public void commit() throws SQLException {
        filtered.commit();
    }

    @Override
    public void rollback() throws SQLException {
        filtered.rollback();
        rollBackBypassedWork();
    }

    @Override
    public void close() throws SQLException {
        try (filtered) {
            if (bypassed != null && !filtered.isClosed()) {
                rollBackBypassedWork();
            }
        } finally {
            bypassed = null;
        }
    }

    /** Druid skips the rollback of a transaction in which it has seen no statement. */
    private void rollBackBypassedWork() throws SQLException {
        if (bypassed != null && !bypassed.isClosed() && !bypassed.getAutoCommit()) {
            bypassed.rollback();
        }
    }

    /** Loaded only if Druid is present. */
    private static final class Druid {

        /** Returns the connection below the filters; null if there are none, or its session has ended. */
        static @Nullable Connection unfiltered(Connection connection) {
            try {
                return !connection.isClosed() && connection.isWrapperFor(ConnectionProxyImpl.class)
                        ? connection.unwrap(ConnectionProxyImpl.class).getRawObject()
                        : null;
            } catch (SQLException ended) {
                // The statement then fails in the pool's own code. HikariCP would not notice this failure, and lend the
                // connection again.
                return null;
            }
        }
    }
}
