package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore.ExpiredRow;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;

/** The fence table in MySQL or MariaDB. Rows are changed only by their key: a scan would wait for prepared branches. */
final class MySqlFence implements FenceStore {

    private static final int PURGE_TIMEOUT_SECONDS = 10;
    private static final Position START = new Position("1000-01-01 00:00:00", "", "");
    private static final String EXPIRED_CONDITION =
            "participant = ? and coordinator = ? and created_at <= utc_timestamp(6) - interval ? microsecond";

    private final MySqlDatabase database;
    private final JdbcTemplate purge;

    MySqlFence(MySqlDatabase database) {
        this.database = database;
        this.purge = new JdbcTemplate(database.dataSource());
        purge.setQueryTimeout(PURGE_TIMEOUT_SECONDS);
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
    public List<ExpiredRow> findExpired(Gid.Owner owner, Duration retention, @Nullable Position after, int limit) {
        Position position = after == null ? START : after;
        String sql = """
                select cast(created_at as char), transaction_id, branch, kind,
                       timestampdiff(microsecond, created_at, utc_timestamp(6)) div 1000,
                       timestampdiff(microsecond, '1970-01-01', utc_timestamp(6)) div 1000
                from %s
                where %s and created_at >= ? and (created_at > ? or (transaction_id, branch) > (?, ?))
                order by created_at, transaction_id, branch
                limit ?""".formatted(table().name(), EXPIRED_CONDITION);
        return purge.query(
                sql,
                (row, number) -> new ExpiredRow(
                        new Position(row.getString(1), row.getString(2), row.getString(3)),
                        row.getString(4),
                        Duration.ofMillis(row.getLong(5)),
                        Instant.ofEpochMilli(row.getLong(6))),
                owner.participant().value(),
                owner.cluster(),
                micros(retention),
                position.created(),
                position.created(),
                position.transaction(),
                position.branch(),
                limit);
    }

    /** One transaction for the whole batch, so that it is flushed once. */
    @Override
    public int delete(Gid.Owner owner, Duration retention, List<BranchKey> keys) {
        String sql =
                "delete from " + table().name() + " where transaction_id = ? and branch = ? and " + EXPIRED_CONDITION;
        return Objects.requireNonNull(purge.execute(
                (ConnectionCallback<Integer>) connection -> BorrowedConnection.inTransaction(connection, () -> {
                    try (PreparedStatement statement = connection.prepareStatement(sql)) {
                        int deleted = 0;
                        statement.setString(3, owner.participant().value());
                        statement.setString(4, owner.cluster());
                        statement.setLong(5, micros(retention));
                        for (BranchKey key : keys) {
                            statement.setString(1, key.transaction().value());
                            statement.setString(2, key.branch().value());
                            deleted += statement.executeUpdate();
                        }
                        return deleted;
                    }
                })));
    }

    private static long micros(Duration duration) {
        return TimeUnit.MICROSECONDS.convert(duration);
    }
}
