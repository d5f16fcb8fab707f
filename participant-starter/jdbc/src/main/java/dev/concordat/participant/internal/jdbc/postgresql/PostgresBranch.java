package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.ConversationSql;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.lockwait.LockWaitWatchdog;
import dev.concordat.participant.internal.jdbc.lockwait.StatementWait;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresTraits.Effect;
import dev.concordat.participant.internal.transaction.branch.Gid;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A branch in PostgreSQL. Nothing precedes its first statement. It tracks what the statements reveal, so that the vote
 * takes one round trip in the usual cases.
 */
final class PostgresBranch implements OpenBranch {

    /** Tracking more distinct queries is not worth the cost. */
    private static final int MAX_QUERIES = 20;

    private static final ConversationSql CONVERSATION = new PostgresConversation();

    private final BranchKey key;
    private final PostgresDriver driver;
    private final FunctionEffects functions;
    private final LockWaitWatchdog watchdog;
    private final PostgresPrepare prepare;
    private final StatementWait statementWait;
    private final String defaultLockTimeout;
    private final boolean writable;
    private final Duration timeLeftAtStart;
    private final Set<String> queries = new HashSet<>();
    private boolean written;
    private boolean mayNotify;
    private boolean mayLock;
    private boolean keepsLocks;
    private boolean executed;
    private boolean precedesSnapshot;
    private boolean wasOpen;
    private boolean unwrapped;

    /** Identifies the transaction that was open when the application got the driver's connection. */
    private @Nullable String transactionAtUnwrap;

    private boolean maySetLockTimeout;
    private boolean likelyReadOnly = true;

    PostgresBranch(BranchStart start, FunctionEffects functions, LockWaitWatchdog watchdog, PostgresPrepare prepare) {
        this.key = start.key();
        this.timeLeftAtStart = start.timeLeft();
        this.driver = (PostgresDriver) start.driver();
        this.functions = functions;
        this.watchdog = watchdog;
        this.prepare = prepare;
        this.writable = !start.readOnly() && !start.session().standby();
        this.statementWait = new StatementWait(key, start.session().backend(), start.lockTimeout());
        boolean hasOwnLockTimeout = start.session().hasLockTimeout();
        if (hasOwnLockTimeout) {
            statementWait.markApplicationTimeout();
        }
        this.defaultLockTimeout = hasOwnLockTimeout
                ? start.session().lockTimeout()
                : start.lockTimeout().toMillis() + "ms";
        watchdog.reportTo(start.waits(), start.session().database().serverProcessKey());
        watchdog.add(statementWait);
    }

    @Override
    public void begin(Connection connection) {
        driver.markUsed();
    }

    @Override
    public void beginHeld(Connection connection, String mark, int ordinal) throws SQLException {
        keepAdvisoryLocks();
        driver.markHeld(connection, key.transaction(), mark, timeLeftAtStart);
    }

    @Override
    public void inspectSql(@Nullable String sql) {
        if (sql == null) {
            // A conversation enlists before a statement has its text. The commit still checks for writes.
            likelyReadOnly &= !writable;
            return;
        }
        PostgresTraits traits = driver.rules().traits(sql);
        likelyReadOnly &= traits.likelyReadOnly() && queries.size() < MAX_QUERIES;
        if (likelyReadOnly) {
            queries.add(sql);
        }
        if (traits.transactionCommand() != null) {
            throw Refusals.transactionCommand(key.transaction(), traits.transactionCommand());
        }
        precedesSnapshot |= !executed && traits.precedesSnapshot();
        mayNotify |= traits.has(Effect.MENTIONS_NOTIFY) || functions.mayNotify(traits.code());
        mayLock |= traits.has(Effect.LOCKS_TRANSACTION) || functions.mayLock(traits.code());
        if (traits.has(Effect.MENTIONS_LOCK_TIMEOUT)) {
            maySetLockTimeout = true;
            statementWait.markApplicationTimeout();
        }
    }

    @Override
    public void beforeSavepoint() {
        driver.markUsed();
    }

    @Override
    public void beforeStatement(Statement statement) throws SQLException {
        if (precedesSnapshot) {
            driver.dropUnusedSnapshot();
        }
        driver.markUsed();
        executed = true;
        statementWait.beforeStatement(statement);
    }

    @Override
    public void afterStatement() {
        statementWait.afterStatement();
        wasOpen |= driver.state() == DriverView.State.OPEN || driver.state() == DriverView.State.FAILED;
    }

    @Override
    public void markWritten() {
        written = true;
    }

    @Override
    public void keepAdvisoryLocks() {
        // PREPARE needs the fence row.
        keepsLocks = writable;
    }

    @Override
    public void onUnwrap() {
        if (transactionAtUnwrap == null) {
            transactionAtUnwrap = driver.transactionStart();
        }
        unwrapped = true;
        statementWait.onUnwrap();
    }

    @Override
    public Exception translateFailure(SQLException e) {
        return CanceledStatements.translate(statementWait, e);
    }

    @Override
    public boolean hasEnded() {
        return wasOpen && driver.state() == DriverView.State.IDLE;
    }

    @Override
    public Optional<SQLException> failure() {
        return driver.state() == DriverView.State.FAILED
                ? Optional.of(new SQLException(
                        "A statement of this local transaction had failed, so it was rolled back",
                        PostgresStates.IN_FAILED_TRANSACTION))
                : Optional.empty();
    }

    @Override
    public Work uncommittedWork(Connection connection) {
        try {
            return hasEnded() || written || mayNotify || driver.hasWritten(connection) ? Work.WRITTEN : Work.READ;
        } catch (SQLException e) {
            // A failed transaction cannot be queried, so assume that it has written.
            return Work.WRITTEN;
        }
    }

    @Override
    public void onEnd() {
        watchdog.remove(statementWait);
    }

    @Override
    public boolean needsPrepare(Connection connection, Duration timeLeft, VoteContext context) throws SQLException {
        if (transactionAtUnwrap != null
                && driver.state() == DriverView.State.OPEN
                && !transactionAtUnwrap.equals(driver.transactionStart())) {
            throw context.onEndedExternally();
        }
        if (written || (mayLock && keepsLocks)) {
            return true;
        }
        if (driver.state() == DriverView.State.IDLE) {
            if (wasOpen || unwrapped) {
                throw context.onEndedExternally();
            }
            // An idle session proves nothing after a statement: a wrapper may have executed it in another session.
            if (!executed) {
                return false;
            }
        }
        if (likelyReadOnly && !mayNotify && !unwrapped && driver.state() == DriverView.State.OPEN) {
            boolean committed = ReadOnlyCommit.commit(connection, driver);
            if (!committed) {
                driver.rules().markAsWrites(queries);
            }
            return !committed;
        }
        boolean xidAssigned = driver.hasWritten(connection);
        if (!xidAssigned && mayNotify) {
            prepare.verifyNoNotifications(connection, timeLeft, context);
        }
        return xidAssigned;
    }

    @Override
    public void commitReadOnly(Connection connection) throws SQLException {
        connection.commit();
    }

    @Override
    public void prepare(Connection connection, Gid gid, VoteContext context) throws SQLException {
        if (driver.state() == DriverView.State.IDLE) {
            throw context.onEndedExternally();
        }
        // The server enforces the timeout here, but the fence row of a repeated request would wait for all of it.
        statementWait.markApplicationTimeout();
        watchdog.add(statementWait);
        try {
            prepare.prepare(connection, gid, lockTimeoutSql(), statementWait, context);
        } finally {
            watchdog.remove(statementWait);
        }
    }

    @Override
    public void commitOnePhase(Connection connection, BranchKey fenceKey, VoteContext context) throws SQLException {
        if (driver.state() == DriverView.State.IDLE) {
            throw context.onEndedExternally();
        }
        prepare.commitOnePhase(connection, fenceKey, lockTimeoutSql());
    }

    @Override
    public boolean hasReportedWait() {
        return statementWait.wasReported();
    }

    @Override
    public void setVictimHandler(Consumer<String> handler) {
        statementWait.setVictimHandler(handler);
    }

    private String lockTimeoutSql() {
        return maySetLockTimeout || unwrapped
                ? PrepareBatch.setLockTimeoutIfUnset(defaultLockTimeout)
                : PrepareBatch.setLockTimeout(defaultLockTimeout);
    }

    @Override
    public void rollBack(Connection connection) throws SQLException {
        BorrowedConnection.cleanUp(connection, () -> {
            if (!driver.isSessionOf(connection)) {
                driver.rollBack();
            }
            connection.rollback();
            // Druid skips the rollback if it has seen no statement, as after a COPY on the unwrapped connection.
            if (driver.state() == DriverView.State.OPEN || driver.state() == DriverView.State.FAILED) {
                driver.rollBack();
            }
        });
    }

    @Override
    public Exception translateVoteFailure(SQLException e) {
        return PostgresRefusals.translate(key, e);
    }

    @Override
    public boolean isOutcomeUnknown(SQLException e) {
        return PostgresStates.isOutcomeUnknown(e);
    }

    @Override
    public ConversationSql conversation() {
        return CONVERSATION;
    }

    @Override
    public Optional<String> observedWait() {
        return statementWait.observedWait();
    }
}
