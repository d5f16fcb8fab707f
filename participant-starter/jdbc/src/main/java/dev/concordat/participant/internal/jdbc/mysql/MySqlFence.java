package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.purge.PurgeSql;
import dev.concordat.participant.internal.transaction.branch.Gid;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

/** The fence table in MySQL or MariaDB. Rows are changed only by their key: a scan would wait for prepared branches. */
final class MySqlFence implements FenceStore {

    private final MySqlDatabase database;
    private final JdbcTemplate purge;

    MySqlFence(MySqlDatabase database) {
        this.database = database;
        this.purge = new JdbcTemplate(database.dataSource());
        purge.setQueryTimeout(Wait.MAINTENANCE.serverSeconds());
    }

    @Override
    public FenceTable table() {
        return database.fence();
    }

    @Override
    public boolean create() throws SQLException {
        try (Connection connection = database.dataSource().getConnection()) {
            return MySqlFenceSchema.ensure(connection);
        }
    }

    @Override
    public boolean isSchemaEmpty() throws SQLException {
        try (Connection connection = database.dataSource().getConnection()) {
            return !Sql.query(
                            connection,
                            "select 1 from information_schema.tables where table_schema = database() limit 1",
                            ResultSet::next)
                    && MySqlFenceSchema.mayCreate(connection);
        }
    }

    @Override
    public boolean insertTombstone(Gid.Owner owner, BranchKey key, Duration lockTimeout) {
        String sql = table().insertTombstone(owner, key);
        long seconds = Math.max(1, LockTimeouts.seconds(lockTimeout));
        try {
            if (database.isMariaDb()) {
                database.writeOnPrimary(connection -> MySqlDatabase.update(
                        connection, "set statement innodb_lock_wait_timeout = " + seconds + " for " + sql));
            } else {
                database.writeOnPrimary(connection -> insert(connection, sql, seconds));
            }
            return true;
        } catch (DataAccessException e) {
            return switch (MySqlErrors.of(e)) {
                case MySqlErrors.DUPLICATE_KEY, MySqlErrors.LOCK_TIMEOUT, MySqlErrors.DEADLOCK -> false;
                default -> throw e;
            };
        }
    }

    private static void insert(Connection connection, String sql, long seconds) throws SQLException {
        BorrowedConnection.withSetting(
                connection,
                "set @concordat_wait = @@session.innodb_lock_wait_timeout, session innodb_lock_wait_timeout = "
                        + seconds,
                "set session innodb_lock_wait_timeout = @concordat_wait",
                () -> {
                    MySqlDatabase.update(connection, sql);
                    return true;
                });
    }

    @Override
    public Optional<String> missingDeleteGrant() {
        try {
            purge.update("delete from " + table().name() + " where false");
            return Optional.empty();
        } catch (DataAccessException e) {
            if (MySqlErrors.of(e) != MySqlErrors.TABLE_DENIED) {
                throw e;
            }
            String user = String.valueOf(purge.queryForObject("select current_user()", String.class));
            return Optional.of("GRANT DELETE ON " + table().name() + " TO " + MySqlFenceSchema.account(user));
        }
    }

    @Override
    public PurgeSql purgeSql() {
        return new MySqlTableSql();
    }
}
