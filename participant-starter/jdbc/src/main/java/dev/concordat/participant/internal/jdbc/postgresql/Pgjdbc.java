package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.DriverView.State;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGStatement;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.BaseStatement;
import org.postgresql.core.QueryExecutor;
import org.postgresql.jdbc.AutoSave;

/**
 * The internals of pgjdbc. Call it only if {@link PostgresDriver#PRESENT}, so that the driver's classes are loaded only if
 * they exist. A {@code physical} connection is a result of {@link #find}. No method sends anything.
 */
final class Pgjdbc {

    private Pgjdbc() {}

    /** Returns the driver's connection; null if the wrapper does not expose it. */
    static @Nullable Connection find(Connection connection) throws SQLException {
        return connection.isWrapperFor(BaseConnection.class) ? connection.unwrap(BaseConnection.class) : null;
    }

    static State state(Connection physical) {
        return switch (((BaseConnection) physical).getTransactionState()) {
            case IDLE -> State.IDLE;
            case OPEN -> State.OPEN;
            case FAILED -> State.FAILED;
        };
    }

    static @Nullable String setting(Connection physical, String name) {
        return ((BaseConnection) physical).getParameterStatus(name);
    }

    /** A statement that the server has prepared fails once after a migration has changed its result. */
    static void planEachTime(Statement statement) throws SQLException {
        statement.unwrap(PGStatement.class).setPrepareThreshold(0);
    }

    static boolean beginsReadOnly(Connection physical) {
        return ((BaseConnection) physical).hintReadOnly();
    }

    /**
     * Lets the driver repeat a query in a transaction if the server's plan is outdated, as after ALTER TABLE. It does that anyway in
     * auto-commit mode. Its savepoint is sent with the query. Returns what undoes this.
     */
    static Sql.Action repeatOutdatedQueries(Connection physical) {
        QueryExecutor executor = ((BaseConnection) physical).getQueryExecutor();
        if (executor == null || executor.getAutoSave() != AutoSave.NEVER) {
            return () -> {};
        }
        executor.setAutoSave(AutoSave.CONSERVATIVE);
        return () -> executor.setAutoSave(AutoSave.NEVER);
    }

    static boolean hasDifferentBackendPid(Connection connection, int backend) throws SQLException {
        return find(connection) instanceof BaseConnection physical && physical.getBackendPID() != backend;
    }

    /** Proxies of one physical connection may differ, but they share its query executor. */
    @SuppressWarnings("ReferenceEquality")
    static boolean isSameSession(Connection physical, @Nullable Connection other) {
        return other == physical
                || (other instanceof BaseConnection base
                        && base.getQueryExecutor() != null
                        && base.getQueryExecutor() == ((BaseConnection) physical).getQueryExecutor());
    }

    static boolean owns(Connection physical, Statement statement) throws SQLException {
        // Untyped, because a proxy may wrap the result of unwrap in another plain Statement.
        Class<?> type = BaseStatement.class;
        if (statement.isWrapperFor(type)
                && statement.unwrap(type) instanceof BaseStatement driverStatement
                && driverStatement.getConnection() instanceof BaseConnection driverConnection) {
            return isSameSession(physical, driverConnection);
        }
        return true;
    }
}
