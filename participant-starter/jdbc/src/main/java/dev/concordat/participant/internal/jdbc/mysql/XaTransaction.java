package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.ConversationSql;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch.VoteContext;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.internal.XaTimeouts;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The XA transaction of one branch in its session, from XA START to its prepare, commit or rollback. */
final class XaTransaction {

    private static final Logger LOG = LoggerFactory.getLogger(XaTransaction.class);

    private final BranchKey key;
    private final BranchStart start;
    private final MySqlDriverView driver;
    private final XaSchema schema;
    private final TemporaryTables temporaryTables;
    private final long epoch;
    private final boolean mariaDb;
    private final MySqlConversation conversation;
    private final XaStatements xa;

    private final long lockTimeoutSeconds;
    private final boolean resetsLockTimeout;
    private volatile Phase phase = Phase.NONE;
    private volatile boolean discardAfterRollback;

    /** What the session has. */
    private enum Phase {
        NONE,
        ACTIVE,
        /** The transaction may be prepared or committed, so this session must not roll it back. */
        IN_DOUBT
    }

    XaTransaction(BranchStart start, MySqlDriverView driver, XaSchema schema, TemporaryTables temporaryTables) {
        MySqlDatabase database = schema.database();
        this.key = start.key();
        this.start = start;
        this.driver = driver;
        this.schema = schema;
        this.temporaryTables = temporaryTables;
        this.epoch = database.epoch();
        this.mariaDb = database.isMariaDb();
        this.conversation = new MySqlConversation(
                database, start.owner(), key, start.session().database().started(), driver.id());
        this.lockTimeoutSeconds = LockTimeouts.seconds(start.lockTimeout());
        this.resetsLockTimeout = mariaDb && lockTimeoutSeconds > 0;
        this.xa = new XaStatements(
                mariaDb,
                Xid.of(new Gid(start.owner(), key, Xid.PADDED), database.schema()),
                resetsLockTimeout ? List.of(LockTimeouts.reset(lockTimeoutSeconds)) : List.of());
    }

    MySqlConversation conversation() {
        return conversation;
    }

    /** Whether the server rejects the transaction's writes. */
    boolean isReadOnly() {
        return start.readOnly() || start.session().standby();
    }

    boolean isInDoubt() {
        return phase == Phase.IN_DOUBT;
    }

    void begin(Connection connection) throws SQLException {
        begin(connection, List.of());
    }

    void beginHeld(Connection connection, String mark, int ordinal) throws SQLException {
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
        if (isReadOnly()) {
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

    void prepare(Connection connection, Gid gid, VoteContext context) throws SQLException {
        context.prepare(gid, () -> end(connection, key, xa.prepareCommand(), context));
        if (driver.state() != DriverView.State.IDLE) {
            // The server has not detached the transaction, and no other session can finish it while this one lives.
            BorrowedConnection.discard(connection);
        } else if (!mariaDb && driver.isSessionOf(connection)) {
            schema.detached().record(gid, epoch);
        }
    }

    void commitOnePhase(Connection connection, BranchKey fenceKey, VoteContext context) throws SQLException {
        end(connection, fenceKey, xa.onePhaseCommand(), context);
    }

    private void end(Connection connection, BranchKey fenceKey, String command, VoteContext context)
            throws SQLException {
        List<String> writes = new ArrayList<>();
        conversation.unmark().ifPresent(writes::add);
        writes.add(
                schema.database().fence().insertWork(start.owner(), fenceKey, XaTimeouts.createdAt(start.timeLeft())));
        try {
            send(command, connection, writes, true, context);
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

    /** Records that the server is read-only. After a switchover, only a new session reaches the primary. */
    void discardAfterRollback() {
        discardAfterRollback = true;
    }

    /** Rolls back unless the transaction may be prepared, and discards a connection that would be unusable. */
    void rollBack(Connection connection) throws SQLException {
        if (!driver.isSessionOf(connection)) {
            // The driver may have replayed XA START in the new session.
            BorrowedConnection.discard(connection);
            driver.rollBack();
        } else if (phase == Phase.NONE) {
            BorrowedConnection.cleanUp(connection, connection::rollback);
        } else if (phase == Phase.IN_DOUBT || discardAfterRollback) {
            BorrowedConnection.discard(connection);
        } else {
            try {
                rollBackActive(connection);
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

    /** Rolls back, and fails if the transaction was ended by other means. */
    void rollBackActive(Connection connection) throws SQLException {
        xa.rollBack(connection);
        transitionTo(Phase.NONE);
    }
}
