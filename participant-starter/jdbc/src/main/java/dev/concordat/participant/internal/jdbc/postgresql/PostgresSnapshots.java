package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresTraits.Effect;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Exports and imports snapshots. Their names repeat after a server restart, so a handle also has a hash of the contents. */
final class PostgresSnapshots implements SnapshotSql.Importable {

    private static final String MODE = "transaction isolation level repeatable read, read only; ";
    private static final String HASH = "pg_catalog.left(pg_catalog.encode(pg_catalog.sha256("
            + "pg_catalog.textsend(pg_catalog.pg_current_snapshot()::text)), 'hex'), 16)";
    private static final Pattern HANDLE = Pattern.compile("([0-9A-F-]{1,64})\\.([0-9a-f]{16})");

    private static final String MAY_ONLY_READ = """
            select bool_or(relname not like 'concordat%' and pg_catalog.has_any_column_privilege(oid, 'select'))
              and not bool_or(pg_catalog.has_any_column_privilege(oid, 'insert, update') or pg_catalog.has_table_privilege(oid, 'delete'))
              from pg_catalog.pg_class where oid >= 16384 and relkind in ('r', 'p', 'v', 'm')""";

    /** The server ends the export of a frozen instance this long after its timeout. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private final PostgresRules rules;

    PostgresSnapshots(PostgresRules rules) {
        this.rules = rules;
    }

    @Override
    public Snapshot open(Connection connection, Duration timeout) throws SQLException {
        String handle = query(
                connection,
                "set " + MODE + "set local idle_in_transaction_session_timeout = "
                        + timeout.plus(GRACE).toMillis() + "; select pg_catalog.pg_export_snapshot() || '.' || "
                        + HASH);
        return new Snapshot(handle, handle.substring(0, handle.indexOf('.')));
    }

    @Override
    public void importSnapshot(Connection connection, String handle) throws SQLException {
        Matcher parts = HANDLE.matcher(handle);
        if (!parts.matches()) {
            throw new SQLException("the snapshot's handle is malformed");
        }
        String hash = query(
                connection,
                (connection.getAutoCommit() ? "begin " : "set ") + MODE + "set transaction snapshot '" + parts.group(1)
                        + "'; select " + HASH);
        if (!hash.equals(parts.group(2))) {
            throw new SQLException("the server has reused the snapshot's name");
        }
    }

    @Override
    public Optional<Violation> endTransaction(Connection connection, boolean commit, boolean locksReleased)
            throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement((locksReleased ? ChangedRelations.ALL : ChangedRelations.LOCKED)
                        + (commit ? "; commit" : "; rollback"))) {
            statement.execute();
            return ChangedRelations.first(statement.getResultSet());
        }
    }

    @Override
    public boolean mayOnlyRead(Connection connection) throws SQLException {
        return "t".equals(query(connection, MAY_ONLY_READ));
    }

    @Override
    public boolean isSetUp(Connection connection) throws SQLException {
        return "t"
                .equals(query(
                        connection,
                        "select exists (select from pg_catalog.pg_class where relname = 'concordat_fence')"));
    }

    @Override
    public String createRestorePoint(Connection connection, String name) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement("select pg_catalog.pg_create_restore_point(?)")) {
            statement.setString(1, name);
            return firstValue(statement.executeQuery());
        } catch (SQLException e) {
            if (!PostgresStates.INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw e;
            }
            throw new SQLException(
                    "permission denied. As a superuser, run in this database:"
                            + " GRANT EXECUTE ON FUNCTION pg_create_restore_point(text) TO "
                            + query(connection, "select pg_catalog.quote_ident(current_user)"),
                    e);
        }
    }

    /** A read-only transaction may send notifications, and before version 16 write large objects. */
    @Override
    public boolean permits(String sql) {
        PostgresTraits traits = rules.traits(sql);
        return !rules.mayLeaveReadOnlyTransaction(sql)
                && !traits.has(Effect.WRITES_LARGE_OBJECT)
                && !traits.has(Effect.NOTIFIES);
    }

    /** Sends the statements in one round trip, and returns the value of the query among them. */
    private static String query(Connection connection, String statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            boolean hasRows = statement.execute(statements);
            while (!hasRows && statement.getUpdateCount() != -1) {
                hasRows = statement.getMoreResults();
            }
            return firstValue(statement.getResultSet());
        }
    }

    private static String firstValue(ResultSet rows) throws SQLException {
        try (rows) {
            rows.next();
            return rows.getString(1);
        }
    }
}
