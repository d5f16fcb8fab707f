package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.ConversationSql;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.lockwait.LockWaitWatchdog;
import dev.concordat.participant.internal.jdbc.lockwait.StatementWait;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.protocol.internal.XaTimeouts;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A branch in MySQL or MariaDB: an XA transaction. The server does not report whether a transaction has written, so
 * each is prepared unless it is declared read-only, which the server then enforces.
 */
final class XaBranch implements OpenBranch {

    private static final Logger LOG = LoggerFactory.getLogger(XaBranch.class);
    private static final int MAX_QUERIES = 64;

    private final BranchKey key;
    private final BranchStart start;
    private final MySqlDriverView driver;
    private final MySqlDatabase database;
    private final TableEngines engines;
    private final XaRecover xaRecover;
    private final DetachedBranches detached;
    private final XaWarnings warnings;
    private final @Nullable LockWaitWatchdog watchdog;
    private final StatementWait statementWait;
    private final long epoch;
    private final boolean mariaDb;
    private final MySqlConversation conversation;
    private final TemporaryTables temporaryTables;
    private final IgnoredRollbacks ignoredRollbacks;
    private final XaStatements xa;
    private final boolean readOnly;
    private final boolean strict = ScopePolicy.isStrictScope();
    private final long lockTimeoutSeconds;
    private final boolean resetsLockTimeout;
    private volatile Phase phase = Phase.NONE;
    private final Set<String> queries = new HashSet<>();
    private boolean used;
    private boolean unwrapped;
    private boolean hasText;
    private boolean likelyReadOnly = true;
    private @Nullable SQLException rolledBackBy;

    /** What the session has. */
    private enum Phase {
        NONE,
        ACTIVE,
        /** The transaction may be prepared or committed, so this session must not roll it back. */
        IN_DOUBT
    }

    XaBranch(
            BranchStart start,
            MySqlDatabase database,
            TableEngines engines,
            XaRecover xaRecover,
            DetachedBranches detached,
            XaWarnings warnings,
            @Nullable LockWaitWatchdog watchdog) {
        this.key = start.key();
        this.start = start;
        this.driver = (MySqlDriverView) start.driver();
        this.database = database;
        this.engines = engines;
        this.xaRecover = xaRecover;
        this.detached = detached;
        this.warnings = warnings;
        this.watchdog = watchdog;
        // The server enforces the lock timeout. Its session ids are unsigned.
        this.statementWait = new StatementWait(key, Integer.toUnsignedLong((int) driver.id()), Duration.ZERO);
        this.epoch = database.epoch();
        this.mariaDb = database.isMariaDb();
        this.conversation = new MySqlConversation(database, start.owner(), key, driver.id());
        this.temporaryTables = new TemporaryTables(database);
        this.ignoredRollbacks = new IgnoredRollbacks(driver);
        this.lockTimeoutSeconds = LockTimeouts.seconds(start.lockTimeout());
        this.resetsLockTimeout = mariaDb && lockTimeoutSeconds > 0;
        this.xa = new XaStatements(
                mariaDb,
                Xid.of(new Gid(start.owner(), key, Xid.gidTimeout(start.paddedXaNames())), database.schema()),
                resetsLockTimeout ? List.of(LockTimeouts.reset(lockTimeoutSeconds)) : List.of());
        this.readOnly = start.readOnly() || start.session().standby();
        if (watchdog != null) {
            // The rest of the identity differs between the schemas of a server, whose sessions can block each other.
            watchdog.reportTo(
                    start.waits(), "mysql/" + start.session().database().started());
            watchdog.add(statementWait);
        }
    }

    @Override
    public void begin(Connection connection) throws SQLException {
        begin(connection, List.of());
    }

    @Override
    public void beginHeld(Connection connection, String mark, int ordinal) throws SQLException {
        xa.limitIdleTime(ConversationSql.idleTimeout(start.timeLeft()));
        begin(connection, List.of(conversation.mark(mark, ordinal)));
    }

    private void begin(Connection connection, List<String> writes) throws SQLException {
        if (driver.state() == DriverView.State.UNKNOWN) {
            throw MySqlRefusals.unknownDriver(key);
        }
        List<String> settings = new ArrayList<>();
        if (lockTimeoutSeconds > 0 && driver.session().lockTimeout == 0) {
            settings.add(LockTimeouts.set(lockTimeoutSeconds));
            driver.session().lockTimeout = lockTimeoutSeconds;
        }
        if (readOnly) {
            settings.add("set transaction read only");
        }
        try {
            xa.start(connection, settings, writes);
        } catch (SQLException e) {
            cleanUpAfterStart(connection, e);
            if (MySqlRefusals.ofStart(key, e) instanceof BranchRefusedException refused) {
                throw refused;
            }
            throw e;
        }
        transitionTo(Phase.ACTIVE);
    }

    private void cleanUpAfterStart(Connection connection, SQLException e) throws SQLException {
        int error = MySqlErrors.of(e);
        if (error == MySqlErrors.XA_DUPLICATE) {
            // Otherwise SET TRANSACTION would apply to the next transaction on this connection.
            BorrowedConnection.cleanUp(connection, () -> MySqlDatabase.execute(connection, "rollback"));
        } else if (error != MySqlErrors.XA_OUTSIDE && error != MySqlErrors.IN_TRANSACTION) {
            BorrowedConnection.discard(connection);
        }
    }

    private void transitionTo(Phase next) {
        phase = next;
        driver.session().inBranch = next != Phase.NONE;
        if (next == Phase.NONE && resetsLockTimeout) {
            driver.session().lockTimeout = 0;
        }
    }

    @Override
    public void inspectSql(@Nullable String sql) throws SQLException {
        requireNotRolledBack();
        hasText = sql != null;
        if (sql == null) {
            // A conversation enlists before a statement has its text, and cannot be unwrapped.
            likelyReadOnly &= conversation.unmark().isPresent();
            return;
        }
        MySqlTraits traits = driver.rules().traits(sql);
        if (traits.transactionCommand() != null) {
            throw Refusals.transactionCommand(key.transaction(), traits.transactionCommand());
        }
        likelyReadOnly &= traits.likelyReadOnly();
        if (likelyReadOnly && queries.size() <= MAX_QUERIES) {
            queries.add(sql);
        }
        traits.targets().forEach(table -> engines.requireTransactional(key, table));
        temporaryTables.record(sql);
        if (traits.runsProgram() && !readOnly) {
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
        used = true;
        // An updatable result set writes without a text.
        likelyReadOnly &= hasText;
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
            statementWait.cancelWith(() -> database.jdbc().execute("kill connection " + statementWait.backend()));
        }
    }

    @Override
    public void afterStatement() {
        statementWait.afterStatement();
    }

    @Override
    public void markWritten() {
        likelyReadOnly = false;
    }

    @Override
    public void onUnwrap() {
        temporaryTables.recordUnknown();
        statementWait.onUnwrap();
        unwrapped = true;
        used = true;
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
            return MySqlRefusals.lockTimeout(key, xaRecover.sibling(start.owner(), key), e);
        }
        if (start.session().standby()
                && (driver.isReadOnlyViolation(e) || MySqlErrors.of(e) == MySqlErrors.SERVER_READ_ONLY)) {
            return Refusals.onReplica(key);
        }
        if (MySqlErrors.rejectsTemporaryTable(e)) {
            warnings.onTemporaryTable(key);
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
        if (readOnly || !used) {
            return Work.READ;
        }
        return likelyReadOnly && rolledBackBy == null ? Work.UNKNOWN : Work.WRITTEN;
    }

    /** A query can write through a function, so the catalog has to confirm each one. */
    @Override
    public boolean hasOnlyRead(Connection connection) {
        Work work = uncommittedWork(connection);
        if (work != Work.UNKNOWN || unwrapped || queries.size() > MAX_QUERIES) {
            return work == Work.READ;
        }
        if (queries.stream().anyMatch(query -> driver.rules().traits(query).hasLastingEffect())) {
            // The queries below would replace the result of SQL_CALC_FOUND_ROWS.
            return false;
        }
        try {
            SessionSettings session = SessionSettings.of(connection);
            QueryInspector inspector = new QueryInspector(connection);
            for (String query : queries) {
                if (!inspector.inspect(query, session, true).functions().isEmpty()) {
                    return false;
                }
            }
            return true;
        } catch (SQLException e) {
            LOG.debug("A query may have written, transaction={}, branch={}", key.transaction(), key.branch(), e);
            return false;
        }
    }

    @Override
    public boolean isPreparedAfterOnlyReading(Connection connection) {
        return used && !readOnly && hasOnlyRead(connection);
    }

    @Override
    public boolean seemsToWrite() {
        return !likelyReadOnly;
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
        return Xid.gidTimeout(start.paddedXaNames());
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
        ignoredRollbacks.find(connection).ifPresent(this::onIgnoredRollback);
        return used && !readOnly;
    }

    private void onIgnoredRollback(String procedures) {
        if (start.abortsOnIgnoredRollback()) {
            throw MySqlRefusals.ignoredRollback(key, procedures);
        }
        warnings.onIgnoredRollback(key, procedures);
    }

    /** A rollback, so that nothing can take effect before the decision. It fails if the transaction was ended by other means. */
    @Override
    public void commitReadOnly(Connection connection) throws SQLException {
        xa.rollBack(connection);
        transitionTo(Phase.NONE);
    }

    @Override
    public void prepare(Connection connection, Gid gid, VoteContext context) throws SQLException {
        context.prepare(gid, () -> end(connection, key, xa.prepareCommand(), context));
        if (driver.state() != DriverView.State.IDLE) {
            // The server has not detached the transaction, and no other session can finish it while this one lives.
            BorrowedConnection.discard(connection);
        } else if (!mariaDb && driver.isSessionOf(connection)) {
            detached.record(gid, epoch);
        }
    }

    @Override
    public void commitOnePhase(Connection connection, BranchKey fenceKey, VoteContext context) throws SQLException {
        end(connection, fenceKey, xa.onePhaseCommand(), context);
    }

    private void end(Connection connection, BranchKey fenceKey, String command, VoteContext context)
            throws SQLException {
        List<String> writes = new ArrayList<>();
        conversation.unmark().ifPresent(writes::add);
        writes.add(database.fence().insertWork(start.owner(), fenceKey, XaTimeouts.createdAt(start.timeLeft())));
        try {
            send(command, connection, writes, mariaDb || strict || engines.anyIsNonTransactional(), context);
        } catch (SQLException e) {
            if (phase != Phase.ACTIVE
                    || MySqlErrors.of(e) != MySqlErrors.SIGNAL
                    || !temporaryTables.wereUsed(connection, driver.session())) {
                throw e;
            }
            temporaryTables.requireNoOtherCause(key);
            send(command, connection, writes, false, context);
        }
        transitionTo(Phase.NONE);
    }

    private void send(
            String command, Connection connection, List<String> writes, boolean checkEngines, VoteContext context)
            throws SQLException {
        transitionTo(Phase.IN_DOUBT);
        try {
            xa.end(connection, writes, checkEngines, command);
        } catch (SQLException e) {
            if (!MySqlErrors.provesUnprepared(e) || !driver.isSessionOf(connection)) {
                BorrowedConnection.discard(connection);
                throw e;
            }
            transitionTo(Phase.ACTIVE);
            if (MySqlErrors.isInXaState(e, "NON-EXISTING")) {
                throw context.onEndedExternally();
            }
            throw e;
        }
    }

    @Override
    public void rollBack(Connection connection) throws SQLException {
        if (!driver.isSessionOf(connection)) {
            // The driver may have replayed XA START in the new session.
            BorrowedConnection.discard(connection);
            driver.rollBack();
        } else if (phase == Phase.NONE) {
            BorrowedConnection.cleanUp(connection, connection::rollback);
        } else if (phase == Phase.IN_DOUBT) {
            BorrowedConnection.discard(connection);
        } else {
            try {
                xa.rollBack(connection);
                transitionTo(Phase.NONE);
            } catch (SQLException e) {
                LOG.debug(
                        "Could not roll back a branch, so its connection is closed, transaction={}, branch={}",
                        key.transaction(),
                        key.branch(),
                        e);
                BorrowedConnection.discard(connection);
            }
        }
    }

    @Override
    public Exception translateVoteFailure(SQLException e) {
        return MySqlRefusals.ofPrepare(key, e);
    }

    @Override
    public boolean isOutcomeUnknown(SQLException e) {
        return phase == Phase.IN_DOUBT;
    }

    @Override
    public ConversationSql conversation() {
        return conversation;
    }
}
