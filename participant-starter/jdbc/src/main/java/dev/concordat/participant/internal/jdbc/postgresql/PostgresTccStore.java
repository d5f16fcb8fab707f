package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.spi.Enlistment;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;
import org.springframework.jdbc.datasource.DataSourceUtils;

/** The statements for PostgreSQL, which opens and closes a record in one round trip each. */
final class PostgresTccStore extends TccStore {

    private static final Dialects DIALECTS = new Dialects();

    private final DataSource dataSource;

    PostgresTccStore(DataSource dataSource, Gid.Owner owner, String table, String fence) {
        super(dataSource, new PostgresTableSql(), owner, table, fence);
        this.dataSource = dataSource;
    }

    @Override
    public boolean insert(Enlistment enlistment, String name, State state, String arguments) {
        BranchKey key = enlistment.branch();
        String sql = "insert into " + table + " " + COLUMNS + " select ?, ?, ?, ?, ?, ?, ?, ? where not exists ("
                + findTombstoneSql() + ")" + sql().durableClause() + PostgresTableSql.IF_ABSENT;
        Object[] values = keyParameters(
                key,
                owner.clusterOf(key),
                name,
                state.text(),
                arguments,
                enlistment.timeLeft().toMillis());
        return jdbc.update(sql, join(values, keyParameters(enlistment.call().orElse(key)))) == 1;
    }

    @Override
    public Optional<Call> close(BranchKey key, State finalState) {
        String sql = "with opened as (" + lockOpenSql(finalState) + "), closed as (" + closeRowSql(finalState)
                + " and exists (select from opened)),"
                + " fenced as (insert into " + fence + " " + FENCE_COLUMNS + " select ?, ?, ?, ?, ? from opened"
                + PostgresTableSql.IF_ABSENT + ")"
                + " select *, " + PostgresTableSql.setLocally("lock_timeout", "0", HANDLER_WAIT_SECONDS + "s")
                + " from opened";
        String cluster = owner.clusterOf(key);
        return jdbc
                .query(
                        sql,
                        TccStore::mapCall,
                        join(
                                keyParameters(key, cluster),
                                keyParameters(key),
                                keyParameters(key, cluster, finalState.fenceKind())))
                .stream()
                .findFirst();
    }

    /** Skips locked records instead of using a timeout, which could end the wait for a synchronous standby without an error. */
    @Override
    public Set<BranchKey> confirmAll(List<BranchKey> keys) {
        String sql = "with opened as (" + lockOpenSql(State.CONFIRMED) + " skip locked), closed as ("
                + closeRowSql(State.CONFIRMED)
                + " and exists (select from opened) returning transaction_id, branch, participant, coordinator) insert into "
                + fence + " " + FENCE_COLUMNS
                + " select *, '" + State.CONFIRMED.fenceKind() + "' from closed" + PostgresTableSql.IF_ABSENT;
        try (Connection connection = BorrowedConnection.autoCommitting(dataSource);
                PreparedStatement statement = connection.prepareStatement(sql)) {
            for (BranchKey key : keys) {
                new ArgumentPreparedStatementSetter(join(keyParameters(key, owner.clusterOf(key)), keyParameters(key)))
                        .setValues(statement);
                statement.addBatch();
            }
            int[] counts = statement.executeBatch();
            return IntStream.range(0, counts.length)
                    .filter(i -> counts[i] == 1)
                    .mapToObj(keys::get)
                    .collect(Collectors.toSet());
        } catch (SQLException e) {
            throw new UncategorizedSQLException("Could not confirm TCC branches", sql, e);
        }
    }

    @Override
    public void insertFenceRow(BranchKey key, State finalState) {
        insertFenceRow(key, finalState, PostgresTableSql.IF_ABSENT);
    }

    @Override
    protected boolean isKnownIntact() {
        Connection connection = DataSourceUtils.getConnection(dataSource);
        try {
            return DIALECTS.of(connection).driver(connection).state() == DriverView.State.OPEN;
        } catch (SQLException e) {
            throw new UncategorizedSQLException("Could not inspect the transaction", null, e);
        } finally {
            DataSourceUtils.releaseConnection(connection, dataSource);
        }
    }

    /** The statement that closes the record has set the limit, which ends with the transaction. */
    @Override
    public Runnable limitLockWaits() {
        return () -> {};
    }

    @Override
    protected String ageExpression() {
        return "(extract(epoch from clock_timestamp() - created_at) * 1000)::bigint";
    }

    private static Object[] join(Object[]... parts) {
        return Stream.of(parts).flatMap(Stream::of).toArray();
    }
}
