package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.ConversationSql;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.lockwait.LockWaitWatchdog;
import dev.concordat.participant.internal.jdbc.lockwait.StatementWait;
import dev.concordat.participant.internal.transaction.branch.Gid;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A branch in MySQL or MariaDB: checks the statements of an {@link XaTransaction}, and explains their failures. The server does
 * not report whether a transaction has written, so each is prepared unless it is declared read-only, which the server then
 * enforces.
 */
final class XaBranch implements OpenBranch {

    private final BranchKey key;
    private final BranchStart start;
    private final MySqlDriverView driver;
    private final XaSchema schema;
    private final @Nullable LockWaitWatchdog watchdog;
    private final StatementWait statementWait;
    private final TemporaryTables temporaryTables;
    private final IgnoredRollbacks ignoredRollbacks;
    private final XaWrites writes;
    private final XaTransaction transaction;
    private @Nullable SQLException rolledBackBy;

    XaBranch(BranchStart start, XaSchema schema, @Nullable LockWaitWatchdog watchdog) {
        this.key = start.key();
        this.start = start;
        this.driver = (MySqlDriverView) start.driver();
        this.schema = schema;
        this.watchdog = watchdog;
        // The server enforces the lock timeout.
        this.statementWait = new StatementWait(key, driver.sessionId(start.session()), Duration.ZERO);
        this.temporaryTables = new TemporaryTables(schema.database());
        this.ignoredRollbacks = new IgnoredRollbacks(driver, schema.readsRollbacksAtStart());
        this.transaction = new XaTransaction(start, driver, schema, temporaryTables);
        this.writes = new XaWrites(key, driver, transaction.isReadOnly());
        if (watchdog != null) {
            // The rest of the identity differs between the schemas of a server, whose sessions can block each other.
            watchdog.reportTo(
                    start.waits(), "mysql/" + start.session().database().started());
            watchdog.add(statementWait);
        }
    }

    @Override
    public void begin(Connection connection) throws SQLException {
        transaction.begin(connection);
    }

    @Override
    public void beginHeld(Connection connection, String mark, int ordinal) throws SQLException {
        transaction.beginHeld(connection, mark, ordinal);
    }

    @Override
    public void inspectSql(@Nullable String sql) throws SQLException {
        requireNotRolledBack();
        writes.expectStatement(sql != null);
        if (sql == null) {
            // A conversation enlists before a statement has its text, and cannot be unwrapped.
            if (transaction.conversation().unmark().isEmpty()) {
                writes.markWritten();
            }
            return;
        }
        MySqlTraits traits = driver.rules().traits(sql);
        if (traits.transactionCommand() != null) {
            throw Refusals.transactionCommand(key.transaction(), traits.transactionCommand());
        }
        writes.record(sql, traits);
        traits.targets().forEach(table -> schema.engines().requireTransactional(key, table));
        temporaryTables.record(sql);
        if (traits.runsProgram() && !transaction.isReadOnly()) {
            ignoredRollbacks.recordProgram(sql);
        }
        boolean backslashEscapes = driver.session().backslashEscapes;
        statementWait.setTables(() -> InnoDbLockViews.tablesOf(sql, backslashEscapes));
    }

    /** MariaDB accepts further writes after it has rolled a transaction back. */
    private void requireNotRolledBack() throws SQLException {
        Optional<SQLException> failure = failure();
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    @Override
    public void beforeStatement(Statement statement) {
        writes.beforeStatement();
        ignoredRollbacks.beforeStatement();
        statementWait.beforeStatement(statement);
    }

    /**
     * A cancellation ends only one entry of a batch. The next would wait again, and InnoDB could then roll back the deadlock's
     * survivor. So the victim loses its session, unless the driver would replay it.
     */
    @Override
    public void markBatch() {
        if (!driver.replaysTransactions()) {
            statementWait.cancelWith(
                    () -> schema.database().jdbc().execute("kill connection " + statementWait.backend()));
        }
    }

    @Override
    public void afterStatement() {
        statementWait.afterStatement();
    }

    @Override
    public void markWritten() {
        writes.markWritten();
    }

    @Override
    public void onUnwrap() {
        temporaryTables.recordUnknown();
        statementWait.onUnwrap();
        writes.onUnwrap();
    }

    @Override
    public Exception translateFailure(SQLException e) {
        if (MySqlErrors.hasRolledBack(e)) {
            rolledBackBy = e;
        }
        if (statementWait.cancelReason() instanceof StatementWait.CancelReason.Deadlock deadlock) {
            return new SQLTransactionRollbackException(
                    deadlock.abort(key.transaction()), "40001", MySqlErrors.DEADLOCK, e);
        }
        if (MySqlErrors.of(e) == MySqlErrors.LOCK_TIMEOUT) {
            return MySqlRefusals.lockTimeout(key, schema.xaRecover().sibling(start.owner(), key), e);
        }
        boolean standby = start.session().standby();
        if (MySqlErrors.of(e) == MySqlErrors.SERVER_READ_ONLY || (standby && driver.isReadOnlyViolation(e))) {
            transaction.discardAfterRollback();
            if (standby) {
                return Refusals.onReplica(key);
            }
        }
        if (MySqlErrors.rejectsTemporaryTable(e)) {
            schema.warnings().onTemporaryTable(key);
        }
        return MySqlRefusals.ofStatement(key, e);
    }

    @Override
    public boolean hasEnded() {
        return false;
    }

    @Override
    public Optional<SQLException> failure() {
        return Optional.ofNullable(rolledBackBy)
                .map(cause -> new SQLTransactionRollbackException(
                        "The server has rolled back this local transaction: " + cause.getMessage(),
                        "40001",
                        cause.getErrorCode(),
                        cause));
    }

    @Override
    public Work uncommittedWork(Connection connection) {
        if (!writes.arePossible()) {
            return Work.READ;
        }
        return !writes.areLikely() && rolledBackBy == null ? Work.UNKNOWN : Work.WRITTEN;
    }

    @Override
    public boolean hasOnlyRead(Connection connection) {
        Work work = uncommittedWork(connection);
        return work == Work.UNKNOWN ? writes.areRuledOutByCatalog(connection) : work == Work.READ;
    }

    @Override
    public boolean isPreparedAfterOnlyReading(Connection connection) {
        return writes.arePossible() && hasOnlyRead(connection);
    }

    @Override
    public boolean seemsToWrite() {
        return writes.areLikely();
    }

    @Override
    public void onEnd() {
        if (watchdog != null) {
            watchdog.remove(statementWait);
        }
    }

    @Override
    public boolean hasReportedWait() {
        return statementWait.wasReported();
    }

    @Override
    public void setVictimHandler(Consumer<String> handler) {
        statementWait.setVictimHandler(handler);
    }

    /** The gid must map to the XA name, so the real timeout is in the fence row. */
    @Override
    public Duration timeout(Duration timeLeft) {
        return Xid.PADDED;
    }

    @Override
    public boolean needsPrepare(Connection connection, Duration timeLeft, VoteContext context) throws SQLException {
        requireNotRolledBack();
        if (driver.replaysTransactions()) {
            // Otherwise a lost session would go unnoticed until its replay, which may read other values, is prepared.
            MySqlDatabase.execute(connection, "do 0");
            if (!driver.isSessionOf(connection)) {
                throw Refusals.sessionSwitched(key.transaction());
            }
        }
        ignoredRollbacks.find(connection).ifPresent(procedures -> {
            throw MySqlRefusals.ignoredRollback(key, procedures);
        });
        if (ignoredRollbacks.isInconclusive(connection)) {
            throw MySqlRefusals.uncheckedRollback(key);
        }
        return writes.arePossible();
    }

    /** A rollback, so that nothing can take effect before the decision. It fails if the transaction was ended by other means. */
    @Override
    public void commitReadOnly(Connection connection) throws SQLException {
        transaction.rollBackActive(connection);
    }

    @Override
    public void prepare(Connection connection, Gid gid, VoteContext context) throws SQLException {
        transaction.prepare(connection, gid, context);
    }

    @Override
    public void commitOnePhase(Connection connection, BranchKey fenceKey, VoteContext context) throws SQLException {
        transaction.commitOnePhase(connection, fenceKey, context);
    }

    @Override
    public void rollBack(Connection connection) throws SQLException {
        transaction.rollBack(connection);
    }

    @Override
    public Exception translateVoteFailure(SQLException e) {
        return MySqlRefusals.ofPrepare(key, e);
    }

    @Override
    public boolean isOutcomeUnknown(SQLException e) {
        return transaction.isInDoubt();
    }

    @Override
    public ConversationSql conversation() {
        return transaction.conversation();
    }

    @Override
    public Optional<String> observedWait() {
        return statementWait.observedWait();
    }
}
