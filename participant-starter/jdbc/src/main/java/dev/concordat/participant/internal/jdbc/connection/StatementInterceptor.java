package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.branch.LocalBranch;
import dev.concordat.participant.internal.jdbc.conversation.HeldWork;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.FailureSummary;
import dev.concordat.participant.internal.jdbc.dialect.ReadOnlySession;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.SqlConflicts;
import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import dev.concordat.participant.internal.jdbc.lostupdate.StatementGuard;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ErrorHandling;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import dev.concordat.participant.internal.transaction.guard.Guards;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks each statement execution of one connection, and reports it to the branch or to the guard of unenlisted work. */
final class StatementInterceptor {

    private final ConnectionTransaction transaction;
    private final SessionGuard guard;
    private final UnenlistedWork unenlisted;
    private final StatementRouter router;
    private final TargetConnection target;
    private @Nullable String lastSql;

    StatementInterceptor(
            ConnectionTransaction transaction,
            SessionGuard guard,
            UnenlistedWork unenlisted,
            StatementRouter router,
            TargetConnection target) {
        this.router = router;
        this.target = target;
        this.transaction = transaction;
        this.guard = guard;
        this.unenlisted = unenlisted;
    }

    /** See {@link StatementRouter#beginExecution}. */
    StatementRouter.Access beginExecution(@Nullable String sql, boolean writes) throws SQLException {
        lastSql = sql;
        guard.beforeExecution();
        return router.beginExecution(sql, writes);
    }

    /** Whether a statement that seemed to be a query has tried to write through a function, and can join instead. */
    boolean mayRepeatAsWrite(SQLException failure) throws SQLException {
        return guard.driver().isReadOnlyViolation(failure) && mayRepeatAsWrite();
    }

    /** See {@link StatementRouter#wouldJoinAsWrite}. */
    boolean mayRepeatAsWrite() throws SQLException {
        return router.wouldJoinAsWrite();
    }

    SqlRules rules() throws SQLException {
        return guard.rules();
    }

    /** {@code sql} is the text of a prepared statement, and otherwise null. */
    StatementGuard guardAgainstLostUpdates(@Nullable String sql) {
        return transaction.lostUpdates().newStatement(sql);
    }

    boolean isGuarded() {
        return guard.coversStatement();
    }

    /** Wrappers often leave the statement open with which they set their tenant. */
    void onOpen(Statement statement) throws SQLException {
        if (!target.variables().changeOf(lastSql).standalone()) {
            target.use().onOpen(statement);
        }
    }

    void onClose(Statement statement) {
        target.use().onClose(statement);
    }

    /** A result set cannot follow the wrapper to another physical connection, as a statement does. */
    @SuppressWarnings("ReferenceEquality") // a wrapper may be equal to its target, or to nothing
    void beforeRowUpdate(Connection queriedOn) throws SQLException {
        lastSql = null;
        router.beforeRowUpdate();
        Optional<BranchScope> scope = BranchScope.current();
        if (scope.isPresent() && queriedOn != guard.connection()) {
            throw Refusals.rowUpdateOutsideLocalTransaction(scope.get().transaction());
        }
        requireCurrentConnection(queriedOn);
    }

    /** Rejects a statement that was created on a physical connection that the wrapper no longer uses. */
    @SuppressWarnings("ReferenceEquality") // a wrapper may be equal to its target, or to nothing
    void requireCurrentConnection(Connection createdOn) throws SQLException {
        if (createdOn != guard.connection()) {
            throw new SQLException("This statement was created in a local transaction that has ended,"
                    + " and its connection is held open for the global transaction."
                    + " Create the statement again in each local transaction");
        }
    }

    /** Called after {@link #beforeStatement} if the statement executes a batch. */
    void markBatch() {
        LocalBranch branch = transaction.branch();
        if (branch != null) {
            branch.openBranch().markBatch();
        }
    }

    /** Called before a statement is sent; returns the transaction state before that statement. */
    DriverView.State beforeStatement(Statement statement) throws SQLException {
        DriverView driver = guard.driver();
        Optional<BranchScope> scope = BranchScope.current();
        if (scope.isPresent() && !transaction.isIndependent() && !driver.isSessionOf(statement)) {
            throw Refusals.sessionSwitched(scope.get().transaction());
        }
        LocalBranch branch = transaction.branch();
        if (lastSql != null) {
            target.locks().beforeStatement(lastSql, branch != null);
        }
        if (lastSql != null && scope.isPresent() && !transaction.isIndependent()) {
            LockGuard.checkRelease(
                    scope.get(), branch, driver.rules().traits(lastSql), guard.connection(), target.locks());
        }
        if (lastSql != null && branch != null) {
            LockGuard.checkSnapshot(branch, driver.rules().traits(lastSql), guard.connection());
        }
        target.variables().beforeStatement(lastSql);
        if (branch != null) {
            branch.beforeStatement(statement);
        } else if (scope.isEmpty()) {
            driver.resetBranchSettings(guard.connection());
        }
        return driver.state();
    }

    /** Returns the statement's own transaction, if it needs one. The caller closes it after the statement. */
    ReadOnlySession.@Nullable StatementGuard beginStatementGuard() throws SQLException {
        return guard.beginStatement(BranchScope.current().isPresent());
    }

    void afterStatement() {
        LocalBranch branch = transaction.branch();
        if (branch != null) {
            branch.afterStatement();
        }
    }

    /** Whether the last statement is a branch's write that has a result instead of an update count. */
    boolean returnsChangedRowsOfBranch() throws SQLException {
        return transaction.branch() != null
                && lastSql != null
                && guard.rules().traits(lastSql).returnsChangedRows();
    }

    /** Called after a statement has succeeded. */
    void onSuccess(DriverView.State before, boolean written) throws SQLException {
        target.variables().onSuccess();
        LocalBranch current = transaction.branch();
        if (current == null) {
            unenlisted.onStatementSuccess(written, lastSql);
            // An audit record does not overcome a conflict.
            if (!transaction.isIndependent() || TccCalls.current().isPresent()) {
                BranchScope.current().ifPresent(scope -> scope.conflicts().onWork());
            }
            return;
        }
        current.afterStatement();
        current.scope().conflicts().onWork();
        transaction.requireSameSession(current);
        if (written) {
            current.openBranch().markWritten();
            LocalTransactions.innermost().ifPresent(LocalTransactions.LocalTransaction::markWritten);
        }
        transaction.requireStillOpen(current, before);
        refuseRecordOfFailure(current.scope(), written);
    }

    /** Refuses a write that reacts to a failure, and that the branch would undo together with the failed work. */
    private void refuseRecordOfFailure(BranchScope scope, boolean written) throws SQLException {
        boolean afterRollback = LocalTransactions.isAfterRollback();
        if (written && (afterRollback || ErrorHandling.refusesWritesIn(scope))) {
            throw afterRollback
                    ? Refusals.writeAfterRollback(scope.transaction())
                    : Guards.refuse(scope.transaction(), ErrorHandling.REFUSAL);
        }
    }

    /** Called after a statement has failed; returns the exception to throw. */
    Exception onFailure(SQLException e, DriverView.State before) throws SQLException {
        LocalBranch current = transaction.branch();
        if (current == null) {
            SqlConflicts.find(e)
                    .ifPresent(conflict -> BranchScope.current()
                            .ifPresent(scope -> scope.conflicts().record(conflict, e)));
            return unenlisted.onStatementFailure(e);
        }
        if (current instanceof HeldWork work) {
            work.explainIfEnded(e);
        }
        Exception translated = current.openBranch().translateFailure(e);
        SqlConflicts.record(current.scope(), translated);
        if (!FailureSummary.followsEarlierFailure(translated)) {
            current.scope()
                    .failures()
                    .record("a statement failed with " + FailureSummary.of(translated)
                            + current.openBranch()
                                    .observedWait()
                                    .filter(lock -> FailureSummary.endsWait(translated))
                                    .map(lock -> " while it waited for " + lock)
                                    .orElse(""));
        }
        current.afterStatement();
        try {
            transaction.requireStillOpen(current, before);
        } catch (BranchRefusedException refused) {
            refused.addSuppressed(translated);
            return refused;
        }
        return translated;
    }
}
