package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.purge.PurgeSql;
import dev.concordat.participant.internal.transaction.branch.Gid;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.JdbcTemplate;

/** The fence table in PostgreSQL. */
final class PostgresFence implements FenceStore {

    private final JdbcOperations jdbc;
    private final JdbcTemplate purge;
    private final FenceLocation fence;
    private final PostgresFenceSchema schema;

    PostgresFence(DataSource phaseTwo) {
        this.jdbc = IndependentJdbc.of(phaseTwo);
        this.purge = new JdbcTemplate(phaseTwo);
        this.fence = new FenceLocation(phaseTwo);
        this.schema = new PostgresFenceSchema(phaseTwo);
        purge.setQueryTimeout(Wait.MAINTENANCE.serverSeconds());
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
    public boolean isSchemaEmpty() throws SQLException {
        return schema.isEmpty();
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
    public PurgeSql purgeSql() {
        return new PostgresTableSql();
    }
}
