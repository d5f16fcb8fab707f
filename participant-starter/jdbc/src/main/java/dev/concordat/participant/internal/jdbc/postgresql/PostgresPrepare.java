package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.NoSlotException;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.jdbc.lockwait.StatementWait;
import dev.concordat.participant.internal.transaction.branch.Gid;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/** Sends PREPARE TRANSACTION or a one-phase COMMIT for one branch, under the role of phase two. */
final class PostgresPrepare {

    private final BranchStart start;
    private final PostgresDriver driver;
    private final FenceLocation fence;
    private final PrepareRole roles;
    private final PreparedTransactions prepared;

    PostgresPrepare(BranchStart start, FenceLocation fence, PrepareRole roles, PreparedTransactions prepared) {
        this.start = start;
        this.driver = (PostgresDriver) start.driver();
        this.fence = fence;
        this.roles = roles;
        this.prepared = prepared;
    }

    /** {@code lockTimeoutSql} is the statement that limits the lock wait of PREPARE. */
    void prepare(
            Connection connection, Gid gid, String lockTimeoutSql, StatementWait wait, OpenBranch.VoteContext context)
            throws SQLException {
        try (Statement statement = connection.createStatement()) {
            context.prepare(
                    gid,
                    () -> executeWatched(
                            statement, PrepareBatch.sql(gid, lockTimeoutSql, fenceTable(), roleResetSql()), wait));
            if (ReplicationBarrier.mayHaveBeenCanceled(statement) && !context.isPrepared(gid)) {
                throw PostgresRefusals.notReplicated(start.key());
            }
        }
    }

    /** Commits with the fence row, in one round trip. The batch has parameters, so the server parses it once per session. */
    void commitOnePhase(Connection connection, BranchKey fenceKey, String lockTimeoutSql) throws SQLException {
        String sql = PrepareBatch.preamble(
                        lockTimeoutSql, roleResetSql(), fenceTable().parameterizedInsertWork()) + "; commit";
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            FenceTable.bind(statement, start.owner(), fenceKey);
            statement.execute();
            if (ReplicationBarrier.mayHaveBeenCanceled(statement)) {
                throw new SQLException(
                        "The wait for the synchronous standby may have been canceled", PostgresStates.QUERY_CANCELED);
            }
        }
    }

    private FenceTable fenceTable() {
        try {
            return fence.get();
        } catch (FenceLocation.NotFoundException e) {
            throw PostgresRefusals.noFence(start.key(), e);
        }
    }

    /**
     * Verifies that the transaction has sent no notification. A notification assigns no transaction id, and a commit
     * would deliver it before the decision. PREPARE rejects a transaction that has notified. One that has only read is
     * rolled back after this trial, which has no effect.
     */
    void verifyNoNotifications(Connection connection, Duration timeLeft, OpenBranch.VoteContext context)
            throws SQLException {
        Gid gid = new Gid(start.owner(), start.key(), timeLeft);
        try (Statement statement = connection.createStatement()) {
            context.prepare(
                    gid, () -> execute(statement, roleResetSql() + "prepare transaction '" + gid.format() + "'"));
        }
        prepared.rollBack(gid.format(), null);
        context.onTrialPrepareRolledBack(gid);
    }

    private static void executeWatched(Statement statement, String sql, StatementWait wait) throws SQLException {
        wait.beforeStatement(statement);
        try {
            execute(statement, sql);
        } catch (SQLException e) {
            Exception translated = CanceledStatements.translate(wait, e);
            if (translated instanceof RuntimeException refusal) {
                throw refusal;
            }
            throw (SQLException) translated;
        } finally {
            wait.afterStatement();
        }
    }

    private static void execute(Statement statement, String sql) throws SQLException {
        try {
            statement.setEscapeProcessing(false);
            statement.execute(sql);
        } catch (SQLException e) {
            throw PostgresStates.OUT_OF_MEMORY.equals(SqlStates.of(e)) ? new NoSlotException(e) : e;
        }
    }

    /** Returns the SQL that switches back to the role of phase two. */
    private String roleResetSql() throws SQLException {
        return roles.resetFor(driver.login()).sql(driver.setting("session_authorization"));
    }
}
