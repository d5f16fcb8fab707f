package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.RequiresNew;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.guard.Guards;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies the rules for one connection's statements that belong to no branch, inside a global transaction or outside. */
final class UnenlistedWork {

    private static final String WRITE = "a write";

    private final SessionGuard guard;
    private final BranchEnlistment enlistment;
    private final Runnable onRejectedWrite;

    /** The scope in which the last auto-commit statement ran. */
    private @Nullable BranchScope autoCommitScope;

    /** Whether writes were allowed earlier, so that an open transaction may be the application's. */
    private boolean wasWritable;

    private boolean hasWritten;
    private @Nullable String lastSql;

    /** The thread for which {@link #contextless} was determined. A connection serves one task, so once is enough. */
    private @Nullable Thread inspectedThread;

    private boolean contextless;

    UnenlistedWork(SessionGuard guard, BranchEnlistment enlistment, Runnable onRejectedWrite) {
        this.guard = guard;
        this.enlistment = enlistment;
        this.onRejectedWrite = onRejectedWrite;
    }

    /**
     * Allows writes, unless the service may write only in global transactions, or the thread's task may have left
     * one: it was started in a global transaction without the context, or has none and {@link ContextlessWork} rejects its work.
     *
     * @param sql the statement that is executed next; null for any other operation, or if the text is unknown
     */
    void applyWritePolicy(@Nullable String sql) throws SQLException {
        Optional<BranchScope> scope = BranchScope.current();
        boolean allRefused = enlistment.outsideWrites().areRefused();
        if (scope.isPresent()
                || !(allRefused
                        || ThreadBinding.strayThreadOrigin().isPresent()
                        || (contextlessWork().rejects() && isContextless()))) {
            wasWritable |= scope.isEmpty() || !scope.get().isReadOnly();
            guard.disable();
            return;
        }
        boolean autoCommit = guard.connection().getAutoCommit();
        if (autoCommit && !allRefused) {
            guard.enableForStatement(sql);
        } else if (autoCommit || guard.isEnabled()) {
            guard.enable();
        } else if (sql != null && guard.rules().mayLeaveReadOnlyTransaction(sql)) {
            throw rejectOutsideScope(new SQLException(
                    "A statement tried to leave the read-only transaction", SqlStates.READ_ONLY_TRANSACTION));
        } else {
            guard.enableForTransaction(!wasWritable);
        }
    }

    private ContextlessWork contextlessWork() {
        return enlistment.outsideWrites().contextless();
    }

    private boolean isContextless() {
        if (!contextlessWork().isPossible()) {
            return false;
        }
        if (!Thread.currentThread().equals(inspectedThread)) {
            inspectedThread = Thread.currentThread();
            contextless = contextlessWork().isDetected()
                    && !enlistment.independentPackages().isCaller();
        }
        return contextless;
    }

    /** Lets an auto-commit statement in a global transaction write. */
    void allowAutoCommit() throws SQLException {
        autoCommitScope = null;
        guard.disable();
    }

    /** Prevents an auto-commit statement in a global transaction from writing; {@code sql} is its text, if known. */
    void guardAutoCommit(BranchScope scope, @Nullable String sql, boolean executes) throws SQLException {
        autoCommitScope = scope;
        if (sql != null) {
            guard.driver().rules().checkAutoCommit(scope.transaction(), sql, enlistment::stores);
        }
        if (sql == null || !guard.isEnabled() || !guard.rules().traits(sql).onlyReportsLastResult()) {
            guard.enableForStatement(executes ? sql : null);
        }
    }

    /** Prevents a local transaction in a read-only call from writing. */
    void guardReadOnlyCall(BranchScope scope, @Nullable String sql) throws SQLException {
        scope.markRead();
        if (sql != null && guard.driver().rules().mayLeaveReadOnlyTransaction(sql)) {
            throw Guards.WRITES.rejectWrite(scope, "a statement tried to leave the read-only transaction", null);
        }
        guard.enableForTransaction(!wasWritable);
    }

    /** Called after a statement has succeeded; {@code sql} is its text, if known. */
    void onStatementSuccess(boolean written, @Nullable String sql) throws SQLException {
        if (autoCommitScope != null && guard.wasDisabledExternally()) {
            autoCommitScope
                    .branches()
                    .setRollbackOnly(AbortCode.AUTO_COMMIT_WRITE, "the read-only mode was switched off by SQL");
            throw Refusals.autoCommitWrite(autoCommitScope.transaction(), null);
        }
        lastSql = sql;
        if (warnsOfContextlessWrite()
                && (written
                        || (sql != null
                                && guard.connection().getAutoCommit()
                                && !guard.driver().rules().traits(sql).likelyReadOnly()))) {
            hasWritten = true;
            contextlessWork().report(WRITE, null);
        } else if (written && BranchScope.current().isEmpty()) {
            hasWritten = true;
            if (enlistment.outsideWrites().isSampled(sql)) {
                enlistment.outsideWrites().onWrite(this::wouldBeRejected);
            }
        }
    }

    private boolean wouldBeRejected() {
        return contextlessWork().wouldBeRejected()
                && !enlistment.independentPackages().isCaller();
    }

    /** If such work is rejected, the server has rejected every write. */
    private boolean warnsOfContextlessWrite() {
        return !contextlessWork().rejects() && isContextless();
    }

    /** Called after a statement has failed; returns the exception to throw. */
    Exception onStatementFailure(SQLException e) {
        DriverView driver = guard.cachedDriver();
        if (driver == null || !driver.isReadOnlyViolation(e)) {
            return e;
        }
        SQLException outside = rejectOutsideScope(e);
        if (LocalTransactions.currentWrites() == RequiresNew.Writes.REFUSED) {
            return Refusals.requiresNewWrite(BranchScope.current().orElseThrow().transaction(), e);
        }
        Optional<BranchScope> readOnlyScope = BranchScope.current().filter(BranchScope::isReadOnly);
        if (readOnlyScope.isPresent()) {
            return Guards.WRITES.rejectWrite(readOnlyScope.get(), "a statement tried to write", e);
        }
        return autoCommitScope != null && guard.coversStatement()
                ? Refusals.autoCommitWrite(autoCommitScope.transaction(), e)
                : outside;
    }

    /** Throws if the thread's task may not write. Otherwise returns the failure, with the service's policy as its reason if that applies. */
    private SQLException rejectOutsideScope(SQLException failure) {
        onRejectedWrite.run();
        Guards.WRITES.rejectStrayThread();
        if (contextlessWork().rejects() && isContextless()) {
            contextlessWork().report(WRITE, failure);
        }
        return enlistment.outsideWrites().translateFailure(failure);
    }

    /** Called before the commit of a local transaction. */
    void beforeCommit() throws SQLException {
        boolean writeReported = hasWritten;
        hasWritten = false;
        DriverView driver = guard.cachedDriver();
        if (!writeReported
                && driver != null
                && BranchScope.current().isEmpty()
                && driver.state() != DriverView.State.IDLE
                && !driver.isReadOnly(guard.connection())) {
            if (warnsOfContextlessWrite()
                    && driver.state() == DriverView.State.OPEN
                    && driver.hasWritten(guard.connection())) {
                contextlessWork().report(WRITE, null);
            } else if (enlistment.outsideWrites().isSampled(lastSql)) {
                enlistment.outsideWrites().beforeCommit(guard.connection(), driver, this::wouldBeRejected);
            }
        }
    }
}
