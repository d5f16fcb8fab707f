package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Clock;
import javax.sql.DataSource;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcOperations;

/**
 * Waits until the synchronous standbys have everything that is visible on the primary. PostgreSQL lists a prepared
 * transaction before they have it, and shows a commit whose wait was canceled or ended by a restart. The barrier commits a
 * transaction that has written WAL, and WAL is replicated in order. It leaves no row. Thread-safe.
 */
final class ReplicationBarrier {

    private static final TransactionIds IDS = new TransactionIds(Clock.systemUTC());
    private static final String WARNING_CLASS = "01";
    private static final String STANDBYS = "select pg_catalog.current_setting('synchronous_standby_names')";

    private final JdbcOperations jdbc;
    private final FenceLocation fence;

    ReplicationBarrier(DataSource phaseTwo, FenceLocation fence) {
        this.jdbc = IndependentJdbc.of(phaseTwo);
        this.fence = fence;
    }

    /** False if the standbys did not confirm in time; true without a write if the server has no synchronous standby. */
    boolean await(Gid.Owner owner) {
        if (jdbc.query(STANDBYS, (row, number) -> row.getString(1)).stream().allMatch(String::isBlank)) {
            return true;
        }
        BranchKey newKey = new BranchKey(IDS.next(), new BranchId("barrier"), null);
        String sql = "savepoint concordat_barrier; " + fence.get().insertWork(owner, newKey)
                + "; rollback to savepoint concordat_barrier; commit";
        return Boolean.TRUE.equals(jdbc.execute((ConnectionCallback<Boolean>) connection -> commit(connection, sql)));
    }

    private static boolean commit(Connection connection, String sql) throws SQLException {
        return BorrowedConnection.inTransaction(connection, () -> {
            try (Statement statement = connection.createStatement()) {
                statement.setQueryTimeout(Wait.REPLICATION_BARRIER.serverSeconds());
                // The warning of a canceled wait must reach the driver.
                statement.execute("set local client_min_messages = warning; " + sql);
                return !mayHaveBeenCanceled(statement);
            }
        });
    }

    /**
     * Whether the statement's wait for a standby may have been canceled. PostgreSQL then reports success with a warning that
     * has no SQLSTATE of its own and a translated text, so every warning counts.
     */
    static boolean mayHaveBeenCanceled(Statement statement) throws SQLException {
        for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
            if (String.valueOf(warning.getSQLState()).startsWith(WARNING_CLASS)) {
                return true;
            }
        }
        return false;
    }
}
