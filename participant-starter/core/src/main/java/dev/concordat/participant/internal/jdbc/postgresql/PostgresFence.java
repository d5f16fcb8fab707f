package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore.ExpiredRow;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;

/** The fence table in PostgreSQL. */
final class PostgresFence implements FenceStore {

    private static final int PURGE_TIMEOUT_SECONDS = 10;
    private static final Position START = new Position("-infinity", "", "");
    private static final String EXPIRED_CONDITION =
            "participant = ? and coordinator = ? and created_at <= now() - ? * interval '1 millisecond'";

    private final JdbcTemplate jdbc;
    private final JdbcTemplate purge;
    private final FenceLocation fence;
    private final PostgresFenceSchema schema;

    PostgresFence(DataSource phaseTwo) {
        this.jdbc = new JdbcTemplate(phaseTwo);
        this.purge = new JdbcTemplate(phaseTwo);
        this.fence = new FenceLocation(phaseTwo);
        this.schema = new PostgresFenceSchema(phaseTwo);
        purge.setQueryTimeout(PURGE_TIMEOUT_SECONDS);
    }

    @Override
    public FenceTable table() {
        return fence.get();
    }

    @Override
    public boolean create() throws SQLException {
        return schema.ensure();
    }

    @Override
    public void warnOfPublications() {
        schema.warnOfPublications();
    }

    @Override
    public boolean insertTombstone(Gid.Owner owner, BranchKey key, Duration lockTimeout) {
        String sql = table().insertTombstone(owner, key) + " on conflict do nothing";
        return Boolean.TRUE.equals(
                jdbc.execute((ConnectionCallback<Boolean>) connection -> insert(connection, sql, lockTimeout)));
    }

    private static boolean insert(Connection connection, String tombstone, Duration lockTimeout) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return BorrowedConnection.inTransaction(connection, () -> {
                // The insert waits for the transaction that holds the key; a prepared one would block it until the
                // outcome.
                statement.execute("set local lock_timeout = " + lockTimeout.toMillis());
                return statement.executeUpdate(tombstone) == 1;
            });
        } catch (SQLException e) {
            if (PostgresStates.LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public Optional<String> missingDeleteGrant() {
        String table = fence.get().name();
        return purge
                .query(
                        "select pg_catalog.quote_ident(current_user) where not pg_catalog.has_table_privilege(?, 'delete')",
                        (row, number) -> "GRANT DELETE ON " + table + " TO " + row.getString(1),
                        table)
                .stream()
                .findFirst();
    }

    @Override
    public List<ExpiredRow> findExpired(Gid.Owner owner, Duration retention, @Nullable Position after, int limit) {
        Position position = after == null ? START : after;
        String sql = """
                select transaction_id, branch, kind, created_at::text as created, now() as now,
                       extract(epoch from now() - created_at) * 1000 as age
                  from %s where %s
                   and created_at >= ?::timestamptz
                   and (created_at, transaction_id, branch) > (?::timestamptz, ?::bpchar, ?::varchar)
                 order by created_at, transaction_id, branch limit ?""".formatted(fence.get().name(), EXPIRED_CONDITION);
        return purge.query(
                sql,
                (row, number) -> read(row),
                owner.participant().value(),
                owner.cluster(),
                retention.toMillis(),
                position.created(),
                position.created(),
                position.transaction(),
                position.branch(),
                limit);
    }

    @Override
    public int delete(Gid.Owner owner, Duration retention, List<BranchKey> keys) {
        String sql = """
                delete from %s using unnest(?::bpchar[], ?::varchar[]) as purged (id, name)
                 where transaction_id = purged.id and branch = purged.name and %s""".formatted(fence.get().name(), EXPIRED_CONDITION);
        return purge.update(
                sql,
                keys.stream().map(key -> key.transaction().value()).toArray(String[]::new),
                keys.stream().map(key -> key.branch().value()).toArray(String[]::new),
                owner.participant().value(),
                owner.cluster(),
                retention.toMillis());
    }

    private static ExpiredRow read(ResultSet row) throws SQLException {
        return new ExpiredRow(
                new Position(row.getString("created"), row.getString("transaction_id"), row.getString("branch")),
                row.getString("kind"),
                Duration.ofMillis(row.getLong("age")),
                row.getTimestamp("now").toInstant());
    }
}
