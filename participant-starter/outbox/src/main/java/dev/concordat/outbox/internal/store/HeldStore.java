package dev.concordat.outbox.internal.store;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.jdbc.dialect.LockWaits;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.spi.PreparedBranch;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.sql.DataSource;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The held messages of one database, and the fence rows that prove the outcomes of their branches. Thread-safe. */
final class HeldStore {

    private final DataSource dataSource;
    private final OutboxTable table;
    private final FenceTable fence;
    private final Gid.Owner owner;

    HeldStore(DataSource dataSource, OutboxTable table, FenceTable fence, Gid.Owner owner) {
        this.dataSource = dataSource;
        this.table = table;
        this.fence = fence;
        this.owner = owner;
    }

    /** Returns the key that {@code held_by} stores. It always names the cluster, because the default can change. */
    static BranchKey heldBy(Gid.Owner owner, BranchKey branch) {
        return new BranchKey(branch.transaction(), branch.branch(), owner.clusterOf(branch));
    }

    /** Stores a message durably; false if the branch has ended or already has this message. */
    boolean insert(Message message, BranchKey branch, Duration timeout) {
        try {
            // No order repeats this, so it gets more time.
            return LockWaits.repeat(() -> inTransaction(connection -> {
                // The same round trip makes the commit durable.
                String query = "select (" + fence.selectKind(owner, branch) + "), true"
                        + table.dialect().durableClause();
                if (independent(connection).queryForObject(query, (row, number) -> row.getString(1) != null)) {
                    return false;
                }
                OutboxTable.insert(
                        connection, table.name(), table.owner(), List.of(message), heldBy(owner, branch), timeout);
                return true;
            }));
        } catch (DuplicateKeyException duplicate) {
            return false;
        }
    }

    /** Returns the ids of a branch's messages. Older starters stored the key without the default cluster. */
    List<Long> ids(BranchKey branch) {
        return new JdbcTemplate(dataSource)
                .query(
                        "select id from " + table.name() + " where held_by in (?, ?) and participant = ? order by id",
                        (row, number) -> row.getLong(1),
                        heldBy(owner, branch).toString(),
                        new BranchKey(branch.transaction(), branch.branch()).toString(),
                        table.owner());
    }

    Optional<FenceKind> outcome(BranchKey branch) {
        return outcome(new JdbcTemplate(dataSource), branch);
    }

    private Optional<FenceKind> outcome(JdbcOperations jdbc, BranchKey branch) {
        return jdbc
                .query(
                        fence.selectKind(owner, branch),
                        (row, number) -> row.getString(1).equals("work") ? FenceKind.WORK : FenceKind.TOMBSTONE)
                .stream()
                .findFirst();
    }

    /** Records an outcome unless one exists, and atomically releases or deletes the messages. Returns the outcome that is stored. */
    FenceKind finish(BranchKey branch, List<Long> ids, FenceKind requested) {
        return inDurableTransaction(connection -> {
            JdbcTemplate jdbc = OutboxTable.jdbc(connection);
            jdbc.setQueryTimeout(Wait.RECORD.serverSeconds());
            String insert = requested == FenceKind.WORK
                    ? fence.insertWork(owner, branch)
                    : fence.insertTombstone(owner, branch);
            FenceKind stored = jdbc.update(table.dialect().ignoringDuplicate(insert)) == 1
                    ? requested
                    : outcome(jdbc, branch).orElseThrow();
            if (stored == FenceKind.WORK) {
                table.release(jdbc, ids);
            } else {
                table.delete(jdbc, ids);
            }
            return stored;
        });
    }

    List<PreparedBranch> branches(boolean withSteps) {
        String filter = withSteps ? "" : " and held_by not like '" + StepIds.likePattern() + "'";
        return new JdbcTemplate(dataSource)
                .query(
                        "select held_by, " + table.oldestSeconds() + ", max(held_millis) from " + table.name()
                                + " where held_by is not null and participant = ?" + filter + " group by held_by",
                        (row, number) -> new PreparedBranch(
                                BranchKey.parse(row.getString(1)),
                                Duration.ofMillis((long) Math.max(0, row.getDouble(2) * 1_000)),
                                Duration.ofMillis(row.getLong(3))),
                        table.owner());
    }

    /** Under SUPPORTS, a plain template would register one synchronization with the thread for each message. */
    private static JdbcOperations independent(Connection connection) {
        return IndependentJdbc.of(new SingleConnectionDataSource(connection, true));
    }

    private <T> T inDurableTransaction(Function<Connection, T> work) {
        return inTransaction(connection -> {
            String durable = table.dialect().durableClause();
            if (!durable.isEmpty()) {
                independent(connection).execute("select 1 where true" + durable);
            }
            return work.apply(connection);
        });
    }

    /** Uses no transaction manager, because the thread may be completing one of the application's transactions. */
    private <T> T inTransaction(Function<Connection, T> work) {
        try (Connection connection = dataSource.getConnection()) {
            return BorrowedConnection.inTransaction(connection, () -> work.apply(connection));
        } catch (SQLException e) {
            throw new DataAccessResourceFailureException("Could not write held messages to the outbox", e);
        }
    }
}
