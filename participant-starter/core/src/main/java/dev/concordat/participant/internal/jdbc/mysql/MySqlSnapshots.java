package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/** Opens InnoDB read views, which cannot be exported. */
final class MySqlSnapshots implements SnapshotSql.SessionBound {

    private static final int TABLE_DEFINITION_CHANGED = 1412;
    private static final String SAVEPOINT = "savepoint concordat_snapshot";
    private static final Pattern QUERY =
            Pattern.compile("[(\\s]*(?:select|with|values|table|show|explain)\\b", Pattern.CASE_INSENSITIVE);
    /** Locking reads return current rows, and the rest would use the state of a session that readers share. */
    private static final Pattern FORBIDDEN = Pattern.compile(
            UnversionedObjects.LOCKING_READ.pattern() + "|\\b(?:into|get_lock)\\b|\\bfound_rows\\s*\\(|:=",
            Pattern.CASE_INSENSITIVE);

    @Override
    public Snapshot open(Connection connection, Duration timeout) throws SQLException {
        // Every other isolation level ignores WITH CONSISTENT SNAPSHOT.
        MySqlDatabase.execute(connection, "set transaction isolation level repeatable read");
        MySqlDatabase.execute(connection, "start transaction with consistent snapshot, read only");
        MySqlDatabase.execute(connection, SAVEPOINT);
        return new Snapshot(UUID.randomUUID().toString(), null);
    }

    /** The savepoint does not survive a rollback by the server or a reconnect. This also releases metadata locks. */
    @Override
    public void verify(Connection connection) throws SQLException {
        MySqlDatabase.execute(connection, "rollback to " + SAVEPOINT);
    }

    @Override
    public String createRestorePoint(Connection connection, String name) throws SQLException {
        throw new SQLException("MySQL and MariaDB have no restore points");
    }

    @Override
    public boolean permits(String sql) {
        return SqlScanner.statements(sql).stream()
                .allMatch(statement -> QUERY.matcher(statement).lookingAt()
                        && !FORBIDDEN.matcher(statement).find());
    }

    @Override
    public boolean isTableRewritten(SQLException failure) {
        return failure.getErrorCode() == TABLE_DEFINITION_CHANGED;
    }

    @Override
    public Set<String> listUnversionedObjects(Connection connection) throws SQLException {
        return UnversionedObjects.list(connection);
    }

    @Override
    public Optional<String> findReference(String sql, Set<String> objects) {
        return UnversionedObjects.findReference(sql, objects);
    }
}
