package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.ReadOnlySession;
import dev.concordat.participant.internal.jdbc.dialect.SessionDefaults;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.participant.internal.jdbc.dialect.SessionVariables;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A session of MySQL or MariaDB. With an unknown driver the state is unknown, and branches are refused. */
final class MySqlDriverView implements DriverView {

    /** MariaDB before 11.1 has only the short names. */
    private static final List<String> DEFAULTS = List.of(
            "transaction_isolation",
            "tx_isolation",
            "transaction_read_only",
            "tx_read_only",
            "innodb_snapshot_isolation");

    private final @Nullable PhysicalConnection physical;
    private final Sessions.Session session;
    private final MySqlRules withEscapes;
    private final MySqlRules withoutEscapes;
    private final long id;
    private final @Nullable Object key;

    MySqlDriverView(
            @Nullable PhysicalConnection physical,
            Sessions.Session session,
            MySqlRules withEscapes,
            MySqlRules withoutEscapes) {
        this.physical = physical;
        this.session = session;
        this.withEscapes = withEscapes;
        this.withoutEscapes = withoutEscapes;
        this.id = physical == null ? 0 : physical.id();
        this.key = physical == null ? null : physical.session();
    }

    Sessions.Session session() {
        return session;
    }

    /** Returns the server's id of the session. */
    long id() {
        return id;
    }

    @Override
    public boolean bindsStatementsToDatabase() {
        return physical != null && physical.bindsStatementsToDatabase();
    }

    boolean replaysTransactions() {
        return physical != null && physical.replaysTransactions();
    }

    /** The server refuses everything that would end an XA transaction, so the session of a branch counts as open. */
    @Override
    public State state() {
        if (physical == null) {
            return State.UNKNOWN;
        }
        return session.inBranch || physical.inTransaction() ? State.OPEN : State.IDLE;
    }

    /** The server reports in each response how it reads literals. Connector/J has no flags after an error. */
    @Override
    public MySqlRules rules() {
        int flags = physical == null ? 0 : physical.statusFlags();
        if (flags != 0) {
            session.backslashEscapes = (flags & PhysicalConnection.NO_BACKSLASH_ESCAPES) == 0;
        }
        return session.backslashEscapes ? withEscapes : withoutEscapes;
    }

    @Override
    public boolean isSessionOf(Connection connection) {
        try {
            PhysicalConnection current = physical == null ? null : PhysicalConnection.find(connection);
            return physical == null || (current != null && current.session().equals(key) && current.id() == id);
        } catch (SQLException closed) {
            return true;
        }
    }

    @Override
    public boolean isSessionOf(Statement statement) {
        try {
            Connection connection = statement.getConnection();
            return connection == null || isSessionOf(connection);
        } catch (SQLException closed) {
            return true;
        }
    }

    /** Returns the driver's connection if it is open and still has this session. */
    @Nullable
    Connection physical() throws SQLException {
        return physical == null || physical.connection().isClosed() || !isSessionOf(physical.connection())
                ? null
                : physical.connection();
    }

    @Override
    public void rollBack() throws SQLException {
        Connection connection = physical();
        if (connection != null && session.inBranch) {
            BorrowedConnection.discard(connection);
        } else if (connection != null && !connection.getAutoCommit()) {
            BorrowedConnection.cleanUp(connection, connection::rollback);
        }
    }

    /** The server's ids are unsigned. */
    @Override
    public long sessionId(ConnectionMetadata session) {
        return Integer.toUnsignedLong((int) id());
    }

    @Override
    public Optional<Sql.Action> socketCloser() {
        return Optional.ofNullable(physical).map(session -> session::closeSocket);
    }

    /** Connector/J would query the server for {@link Connection#isReadOnly}. */
    @Override
    public boolean isReadOnly(Connection connection) throws SQLException {
        return physical == null ? connection.isReadOnly() : physical.isReadOnly();
    }

    @Override
    public boolean hasWritten(Connection connection) {
        return false;
    }

    /** A query without tables opens no transaction. */
    @Override
    public SessionProfile profile(Connection connection) throws SQLException {
        boolean withIsolation = hasIsolationVariable(connection.getMetaData());
        String sql = "select coalesce(database(), ''), concat_ws('/', current_user(), current_role())"
                + (withIsolation ? ", @@session.transaction_isolation" : "");
        return Sql.query(connection, sql, row -> {
            row.next();
            String schema = row.getString(1);
            String user = row.getString(2);
            return new SessionProfile(
                    schema, user, withIsolation ? isolation(row.getString(3)) : connection.getTransactionIsolation());
        });
    }

    /** The drivers implement {@link Connection#setReadOnly} with the session's setting, which then is no default. */
    @Override
    public SessionDefaults defaults(Connection connection) throws SQLException {
        Map<String, String> values = Rows.show(connection, "show session variables", DEFAULTS);
        String prefix = values.containsKey("transaction_isolation") ? "transaction_" : "tx_";
        return new SessionDefaults(
                isolation(String.valueOf(values.get(prefix + "isolation"))),
                "ON".equals(values.get("innodb_snapshot_isolation"))
                        ? Connection.TRANSACTION_REPEATABLE_READ
                        : Connection.TRANSACTION_SERIALIZABLE,
                "ON".equals(values.get(prefix + "read_only")) && !isReadOnly(connection));
    }

    /** MySQL has it since 8, and MariaDB since 11.1. */
    private static boolean hasIsolationVariable(DatabaseMetaData server) throws SQLException {
        int major = server.getDatabaseMajorVersion();
        return major == 8 || major == 9 || major > 11 || (major == 11 && server.getDatabaseMinorVersion() >= 1);
    }

    private static int isolation(String name) {
        return switch (name) {
            case "SERIALIZABLE" -> Connection.TRANSACTION_SERIALIZABLE;
            case "REPEATABLE-READ" -> Connection.TRANSACTION_REPEATABLE_READ;
            case "READ-COMMITTED" -> Connection.TRANSACTION_READ_COMMITTED;
            default -> Connection.TRANSACTION_READ_UNCOMMITTED;
        };
    }

    @Override
    public ReadOnlySession readOnlySession(Connection connection) {
        return new MySqlReadOnlySession(connection, this);
    }

    /** Connector/J checks the session's mode itself, and then does not send the statement. */
    @Override
    public boolean isReadOnlyViolation(SQLException e) {
        return DriverView.super.isReadOnlyViolation(e)
                || ("S1009".equals(e.getSQLState())
                        && String.valueOf(e.getMessage()).contains("read-only"));
    }

    @Override
    public SessionVariables variables() {
        return new MySqlVariables();
    }

    @Override
    public boolean beginsExplicitly() {
        return true;
    }

    @Override
    public void resetBranchSettings(Connection connection) throws SQLException {
        if (session.lockTimeout != 0) {
            MySqlDatabase.execute(connection, LockTimeouts.reset(session.lockTimeout));
            session.lockTimeout = 0;
        }
    }
}
