package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Follows the transactions and the session's settings of one connection of the application. */
public final class ConnectionGuard {

    private final LostUpdateGuard shared;
    private final Dialects dialects;
    private final Session session;

    private @Nullable Connection inspected;
    private @Nullable Dialect dialect;
    private @Nullable Database database;
    private long settings;
    private long lastSetting;

    /** The transaction that is no branch, and its history if neither Spring nor a global transaction has one. */
    private @Nullable TransactionTrace plainTransaction;

    private @Nullable History plainHistory;
    private boolean ranTccMethod;

    /** Where the connection's statements run now. */
    public interface Session {

        Connection connection();

        /** Returns null unless they run in a branch. */
        @Nullable
        TransactionTrace branch();

        /** Whether they run in a local transaction that commits regardless of the global one. */
        boolean isIndependent();

        /** Returns null if a wrapper of the pool may have chosen a schema or a tenant that the starter does not know. */
        @Nullable
        String tenant();

        /** Makes this the statement that a branch cancels if its wait for a lock is too long or futile. */
        void watch(Statement statement) throws SQLException;
    }

    /** The driver's own connection, which shows the guard's queries and their errors to no pool. */
    private record Database(Connection physical, RowLockSql sql, long address) {}

    public ConnectionGuard(LostUpdateGuard shared, Dialects dialects, Session session) {
        this.shared = shared;
        this.dialects = dialects;
        this.session = session;
    }

    /** {@code sql} is the text of a prepared statement, and otherwise null. */
    public StatementGuard newStatement(@Nullable String sql) {
        return new StatementGuard(sql, this::begin);
    }

    /** Records a change that may choose other tables or rows for the same names. An aspect may repeat it before each statement. */
    public void onSettingChanged(Object setting) {
        long fingerprint = Values.of(setting);
        if (fingerprint != lastSetting) {
            settings = Values.combine(settings, fingerprint);
        }
        lastSetting = fingerprint;
    }

    /** Records that the local transaction has just read from a cache. Requires exclusive use of the connection, which is the given one. */
    public void onCacheHit(Connection connection) throws SQLException {
        Database current = database(connection);
        if (current != null) {
            LibraryHints.setBaseline(Baseline.take(
                    current.physical(), current.sql(), origin(current).session()));
        }
    }

    private Origin origin(Database current) {
        return new Origin(Values.combine(current.address(), settings), session.tenant());
    }

    public void onRollbackToSavepoint() {
        Optional.ofNullable(session.branch())
                .or(() -> Optional.ofNullable(plainTransaction))
                .ifPresent(TransactionTrace::onRollback);
    }

    /** Called at a commit or rollback. A branch ends its own trace. */
    public void onTransactionEnd() {
        if (plainTransaction != null) {
            plainTransaction.onEnd();
        }
        plainTransaction = null;
        plainHistory = null;
        ranTccMethod = false;
    }

    /** Returns null if the driver is not supported. */
    private @Nullable Execution begin() throws SQLException {
        Database current = database(session.connection());
        if (current == null) {
            return null;
        }
        TransactionTrace branch = session.branch();
        boolean autoCommit = branch == null && session.connection().getAutoCommit();
        TransactionTrace transaction =
                branch != null ? branch : autoCommit ? new TransactionTrace() : plainTransaction();
        // A handler's local transaction flushes after the handler has returned.
        boolean inTcc = ranTccMethod
                || TccCalls.current().isPresent()
                || LocalTransactions.innermost()
                        .filter(LocalTransactions.LocalTransaction::isTccTry)
                        .isPresent();
        ranTccMethod = inTcc && branch == null && !autoCommit;
        boolean isGlobal = branch != null || inTcc || (BranchScope.current().isPresent() && !session.isIndependent());
        History history = shared.histories().current().orElseGet(() -> autoCommit ? null : plainHistory());
        return new Execution(
                shared,
                new Execution.Context(
                        current.physical(), current.sql(), origin(current), transaction, autoCommit, isGlobal),
                history,
                session::watch,
                this::onSettingChanged);
    }

    private TransactionTrace plainTransaction() {
        plainTransaction = Objects.requireNonNullElseGet(plainTransaction, TransactionTrace::new);
        return plainTransaction;
    }

    private History plainHistory() {
        plainHistory = Objects.requireNonNullElseGet(plainHistory, History::new);
        return plainHistory;
    }

    /** A wrapper may switch the driver's connection behind its own, so that is looked up each time. */
    @SuppressWarnings("ReferenceEquality") // a wrapper may be equal to its target, or to nothing
    private @Nullable Database database(Connection connection) throws SQLException {
        if (connection != inspected || dialect == null) {
            dialect = dialects.of(connection);
            inspected = connection;
        }
        Connection physical = dialect.physical(connection);
        if (physical == null) {
            return null;
        }
        if (database == null || database.physical() != physical) {
            RowLockSql sql = dialect.rowLocks();
            database = new Database(physical, sql, sql.address(physical).hashCode());
        }
        return database;
    }
}
