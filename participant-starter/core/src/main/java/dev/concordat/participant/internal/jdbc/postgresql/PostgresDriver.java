package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.ReadOnlySession;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.BaseStatement;
import org.postgresql.core.TransactionState;
import org.springframework.util.ClassUtils;

/**
 * Exposes the session state that the driver has already received, without querying the server. With a driver other than
 * pgjdbc, all state is unknown.
 */
final class PostgresDriver implements DriverView {

    static final boolean PRESENT =
            ClassUtils.isPresent("org.postgresql.core.BaseConnection", PostgresDriver.class.getClassLoader());

    private final @Nullable Driver driver;
    private final PostgresRules rules;

    PostgresDriver(Connection connection, PostgresRules rules) throws SQLException {
        this.driver = PRESENT ? Driver.find(connection) : null;
        this.rules = rules;
    }

    static boolean isDriverOf(Connection connection) throws SQLException {
        return PRESENT && Driver.find(connection) != null;
    }

    @Override
    public PostgresRules rules() {
        return rules;
    }

    @Override
    public boolean isReadOnly(Connection connection) throws SQLException {
        return connection.isReadOnly();
    }

    @Override
    public boolean hasWritten(Connection connection) throws SQLException {
        return Sql.query(
                connection,
                "select pg_catalog.pg_current_xact_id_if_assigned()",
                row -> row.next() && row.getString(1) != null);
    }

    /** Returns a value that identifies the session's open transaction; null if the session cannot be queried. */
    @Nullable
    String transactionStart() {
        if (driver == null || state() == State.FAILED) {
            return null;
        }
        try (Statement statement = driver.connection.createStatement();
                ResultSet row = statement.executeQuery("select extract(epoch from pg_catalog.now())::text")) {
            return row.next() ? row.getString(1) : null;
        } catch (SQLException broken) {
            // The branch's next statement or its vote reports the failure.
            return null;
        }
    }

    @Override
    public ReadOnlySession readOnlySession(Connection connection) {
        return new PostgresReadOnlySession(connection, this);
    }

    @Override
    public boolean isSessionOf(Connection connection) {
        try {
            Driver current = driver == null ? null : Driver.find(connection);
            return driver == null || (current != null && driver.isSameSession(current.connection));
        } catch (SQLException closed) {
            return true;
        }
    }

    @Override
    public boolean isSessionOf(Statement statement) {
        try {
            return driver == null || driver.owns(statement);
        } catch (SQLException closed) {
            return true;
        }
    }

    /** The physical connection, for cleaning up a session that a wrapper has left; null if closed or unknown. */
    @Nullable
    Connection physical() throws SQLException {
        return driver == null || driver.connection.isClosed() ? null : driver.connection;
    }

    @Override
    public void rollBack() throws SQLException {
        Connection physical = physical();
        if (physical != null && !physical.getAutoCommit()) {
            BorrowedConnection.cleanUp(physical, physical::rollback);
        }
    }

    @Override
    public State state() {
        return driver == null ? State.UNKNOWN : driver.state();
    }

    /** Returns a setting that the server reports automatically; null if it does not, as with some older versions. */
    @Nullable
    String setting(String name) {
        return driver == null ? null : driver.connection.getParameterStatus(name);
    }

    /** Returns the login role of the connection, regardless of later role changes; null if unknown. */
    @Nullable
    String login() throws SQLException {
        return driver == null ? null : driver.connection.getMetaData().getUserName();
    }

    /** A separate class, so that the driver's classes are loaded only if they are present. */
    private record Driver(BaseConnection connection) {

        static @Nullable Driver find(Connection connection) throws SQLException {
            return connection.isWrapperFor(BaseConnection.class)
                    ? new Driver(connection.unwrap(BaseConnection.class))
                    : null;
        }

        /** Proxies of one physical connection may differ, but they share its query executor. */
        @SuppressWarnings("ReferenceEquality")
        boolean isSameSession(BaseConnection other) {
            return other == connection
                    || (other.getQueryExecutor() != null && other.getQueryExecutor() == connection.getQueryExecutor());
        }

        boolean owns(Statement statement) throws SQLException {
            // Untyped, because a proxy may wrap the result of unwrap in another plain Statement.
            Class<?> type = BaseStatement.class;
            if (statement.isWrapperFor(type)
                    && statement.unwrap(type) instanceof BaseStatement driverStatement
                    && driverStatement.getConnection() instanceof BaseConnection driverConnection) {
                return isSameSession(driverConnection);
            }
            return true;
        }

        State state() {
            TransactionState state = connection.getTransactionState();
            return switch (state) {
                case IDLE -> State.IDLE;
                case OPEN -> State.OPEN;
                case FAILED -> State.FAILED;
            };
        }
    }
}
