package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.jdbc.pool.DedicatedPool;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.RowMapperResultSetExtractor;

/** One schema, as the connections of phase two reach it. Thread-safe. */
final class MySqlDatabase {

    static final String IDENTITY = "concordat_identity";

    /** Whether the server counts as a replica. Each variable is a number or, in some versions of MariaDB, a word. */
    static final String IS_REPLICA =
            "concat(@@read_only) not in ('0', 'OFF') or concat(@@innodb_read_only) not in ('0', 'OFF')";

    private final Sessions sessions = new Sessions();
    private final DataSource dataSource;
    private final JdbcOperations jdbc;
    private final AtomicReference<@Nullable SchemaInfo> schemaInfo = new AtomicReference<>();
    private final AtomicLong epoch = new AtomicLong();

    private record SchemaInfo(String schema, boolean mariaDb, FenceTable fence) {}

    MySqlDatabase(DataSource dataSource) {
        this.dataSource = dataSource;
        this.jdbc = IndependentJdbc.of(dataSource);
    }

    DataSource dataSource() {
        return dataSource;
    }

    JdbcOperations jdbc() {
        return jdbc;
    }

    /** Returns the schema's name; the empty string if the URL names none. */
    String schema() {
        return schemaInfo().schema();
    }

    boolean isMariaDb() {
        return schemaInfo().mariaDb();
    }

    FenceTable fence() {
        return schemaInfo().fence();
    }

    void clearCache() {
        schemaInfo.set(null);
        epoch.incrementAndGet();
    }

    /**
     * Returns a number that changes before {@link #writeOnPrimary} first uses a session, and when the connections reach
     * another database. No session survives a restart or a failover, so a write after one has a later epoch.
     */
    long epoch() {
        return epoch.get();
    }

    private SchemaInfo schemaInfo() {
        SchemaInfo cached = schemaInfo.get();
        if (cached == null) {
            cached = jdbc.query(
                            "select coalesce(database(), ''), version()",
                            (row, number) -> new SchemaInfo(
                                    row.getString(1),
                                    row.getString(2).contains("MariaDB"),
                                    new FenceTable(quoted(row.getString(1)) + "." + FenceTable.NAME)))
                    .get(0);
            schemaInfo.set(cached);
        }
        return cached;
    }

    static String quoted(String name) {
        return "`" + name.replace("`", "``") + "`";
    }

    /** Runs a query that also sees the rows of open and prepared transactions. Its result never proves an outcome. */
    <T> List<T> queryUncommitted(String sql, RowMapper<T> mapper) {
        // The level lasts until a transaction ends, and the query may not begin one.
        return queryAfter("set transaction isolation level read uncommitted", sql, mapper);
    }

    /** Runs a statement, a query and a rollback in one session. */
    <T> List<T> queryAfter(String first, String sql, RowMapper<T> mapper) {
        return Objects.requireNonNull(jdbc.execute((ConnectionCallback<List<T>>) connection ->
                BorrowedConnection.withSetting(connection, first, "rollback", () -> {
                    return Sql.query(connection, sql, new RowMapperResultSetExtractor<>(mapper));
                })));
    }

    /** Statements that change the database. */
    @FunctionalInterface
    interface Write {
        void execute(Connection connection) throws SQLException;
    }

    /**
     * Executes a write unless the connection leads to a replica. A replica lists its primary's prepared branches and lets
     * any user finish them, after which the two servers would differ. A switchover can demote a server at any time, so
     * the role is checked before each write.
     */
    void writeOnPrimary(Write write) {
        jdbc.execute((ConnectionCallback<Boolean>) connection -> {
            requirePrimary(connection);
            write.execute(connection);
            return true;
        });
    }

    /** Like {@link #writeOnPrimary}, for one statement. A session that has passed one check sends later ones with the statement. */
    void executeOnPrimary(String sql) {
        // MariaDB turns the error of a DO statement into a warning.
        boolean isMariaDb = isMariaDb();
        jdbc.execute((ConnectionCallback<Boolean>) connection -> {
            PhysicalConnection physical = PhysicalConnection.find(connection);
            if (sessions.of(physical).acceptsSeveralStatements && tryWithCheck(connection, sql)) {
                return true;
            }
            Sessions.Session session = requirePrimary(connection);
            // The application's statements never reach a dedicated pool.
            session.acceptsSeveralStatements = physical != null
                    && !isMariaDb
                    && !physical.hasSeveralHosts()
                    && (physical.alwaysAcceptsSeveralStatements()
                            || (dataSource.isWrapperFor(DedicatedPool.class)
                                    && physical.tryAcceptSeveralStatements(true)));
            execute(connection, sql);
            return true;
        });
    }

    /** Returns false if the statement has not run: the server is a replica, or a batch has made the driver switch such texts off. */
    private boolean tryWithCheck(Connection connection, String sql) throws SQLException {
        Sessions.Session session = sessions.of(PhysicalConnection.find(connection));
        try {
            update(connection, StatementSequence.failIf(IS_REPLICA) + "; " + sql);
        } catch (SQLException e) {
            if (MySqlErrors.of(e) == MySqlErrors.OUT_OF_RANGE || MySqlErrors.of(e) == MySqlErrors.SYNTAX) {
                return false;
            }
            throw e;
        }
        if (!session.equals(sessions.of(PhysicalConnection.find(connection)))) {
            epoch.incrementAndGet();
        }
        return true;
    }

    private Sessions.Session requirePrimary(Connection connection) throws SQLException {
        PhysicalConnection checked = PhysicalConnection.find(connection);
        Sessions.Session session = sessions.of(checked);
        if (leaveIfReplica(connection)) {
            throw new SQLException("The database is read-only or a replica", SqlStates.READ_ONLY_TRANSACTION);
        }
        // Connector/J returns to the first of several hosts after any statement.
        if (checked != null && !session.equals(sessions.of(PhysicalConnection.find(connection)))) {
            throw new SQLException("The driver has switched to another server", "08006");
        }
        if (!session.onPrimary) {
            epoch.incrementAndGet();
            session.onPrimary = true;
        }
        return session;
    }

    /** Returns whether the server is a replica. If so, closes the sessions to it, because the URL may lead to the primary by now. */
    boolean leaveIfReplica(Connection connection) throws SQLException {
        if (!isReplica(connection)) {
            return false;
        }
        if (dataSource.isWrapperFor(DedicatedPool.class)) {
            dataSource.unwrap(DedicatedPool.class).reconnect();
        } else {
            BorrowedConnection.discard(connection);
        }
        return true;
    }

    static boolean isReplica(Connection connection) throws SQLException {
        return Sql.query(connection, "select " + IS_REPLICA, row -> row.next() && row.getBoolean(1))
                || HostList.leadsToReplica(connection);
    }

    /** Sends a statement that is not DML. */
    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = createStatement(connection)) {
            statement.execute(sql);
        }
    }

    /** Sends DML. Before {@link Statement#execute} of it, Connector/J would query the session's read-only mode. */
    static void update(Connection connection, String sql) throws SQLException {
        try (Statement statement = createStatement(connection)) {
            statement.executeUpdate(sql);
        }
    }

    /** Returns a statement that sends SQL as it is. Creating one is costly in Connector/J, so a sequence should share it. */
    static Statement createStatement(Connection connection) throws SQLException {
        Statement statement = connection.createStatement();
        statement.setEscapeProcessing(false);
        return statement;
    }
}
