package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** Opens InnoDB read views, which cannot be exported. */
final class MySqlSnapshots implements SnapshotSql.SessionBound {

    private static final String SAVEPOINT = "savepoint concordat_snapshot";
    private static final Pattern READ_GRANT = Pattern.compile("^GRANT SELECT\\b.* ON (?!\\S*concordat_)");
    private static final Pattern WRITE_GRANT = Pattern.compile("(?:^GRANT|,) (?:ALL|INSERT|UPDATE|DELETE)\\b");
    /** MariaDB's installer lets every user write to its sample schemas. */
    private static final Pattern SAMPLE_GRANT = Pattern.compile(" ON .test\\S* TO PUBLIC$");

    private final ReplicationChannels channels = new ReplicationChannels();
    private final SchemaChanges.Sampler sampler = new SchemaChanges.Sampler();

    @Override
    public Snapshot open(Connection connection, Duration timeout) throws SQLException {
        SchemaChanges changes = sampler.since(connection);
        // Every other isolation level ignores WITH CONSISTENT SNAPSHOT.
        MySqlDatabase.execute(connection, "set transaction isolation level repeatable read");
        MySqlDatabase.execute(connection, "start transaction with consistent snapshot, read only");
        MySqlDatabase.execute(connection, SAVEPOINT);
        return new Snapshot(
                changes.format() + "."
                        + Long.toUnsignedString(UUID.randomUUID().getLeastSignificantBits(), Character.MAX_RADIX),
                null);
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
    public Optional<String> findReplication(Connection connection) throws SQLException {
        return channels.find(connection);
    }

    @Override
    public boolean mayOnlyRead(Connection connection) throws SQLException {
        List<String> grants = Rows.all(connection, "show grants").stream()
                .map(row -> row.get(0))
                .filter(grant -> !SAMPLE_GRANT.matcher(grant).find())
                .toList();
        return grants.stream().anyMatch(READ_GRANT.asPredicate())
                && grants.stream().noneMatch(WRITE_GRANT.asPredicate());
    }

    /** The session's SQL mode is not known yet, so {@link QueryInspector} repeats this check. */
    @Override
    public boolean permits(String sql) {
        return SqlReferences.of(sql, "").isPlainQuery()
                || SqlReferences.of(sql, SqlReferences.NO_ESCAPES).isPlainQuery();
    }

    @Override
    public SessionReader reader(Connection session, String handle) {
        return new MySqlSessionReader(session, SchemaChanges.parse(handle));
    }
}
