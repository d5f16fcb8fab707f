package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.ThreadBinding;
import dev.concordat.participant.internal.guard.Guards;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies the rules for one connection's statements that belong to no branch, inside a global transaction or outside. */
final class UnenlistedWork {

    private final SessionGuard guard;
    private final BranchEnlistment enlistment;

    /** The scope in which the last auto-commit statement ran. */
    private @Nullable BranchScope autoCommitScope;

    private boolean hasWritten;

    UnenlistedWork(SessionGuard guard, BranchEnlistment enlistment) {
        this.guard = guard;
        this.enlistment = enlistment;
    }

    /**
     * Allows writes, unless the service may write only in global transactions, or the thread was started in a global
     * transaction but has no transaction context.
     */
    void applyWritePolicy() throws SQLException {
        if (BranchScope.current().isPresent()
                || !(enlistment.outsideWrites().areRefused()
                        || ThreadBinding.strayThreadOrigin().isPresent())) {
            guard.disable();
        } else if (guard.connection().getAutoCommit() || guard.isEnabled()) {
            guard.enable();
        } else {
            guard.enableForTransaction();
        }
    }

    /** Prevents an auto-commit statement in a global transaction from writing; {@code sql} is its text, if known. */
    void guardAutoCommit(BranchScope scope, @Nullable String sql) throws SQLException {
        if (enlistment.independentPackages().isCaller()) {
            autoCommitScope = null;
            guard.disable();
            return;
        }
        autoCommitScope = scope;
        if (enlistment.blocksAutoCommitWrites()) {
            if (sql != null) {
                guard.driver().rules().checkAutoCommit(scope.transaction(), sql, enlistment::stores);
            }
            guard.enable();
        }
    }

    /** Prevents a local transaction in a read-only call from writing. */
    void guardReadOnlyCall(BranchScope scope, @Nullable String sql) throws SQLException {
        scope.markRead();
        if (sql != null && guard.driver().rules().mayLeaveReadOnlyTransaction(sql)) {
            throw Guards.WRITES.rejectWrite(scope, "a statement tried to leave the read-only transaction", null);
        }
        guard.enableForTransaction();
    }

    /** Called after a statement has succeeded. */
    void onStatementSuccess(boolean written) {
        if (autoCommitScope != null && guard.wasDisabledExternally()) {
            autoCommitScope
                    .branches()
                    .setRollbackOnly("auto-commit-write", "the read-only mode was switched off by SQL");
            throw Refusals.autoCommitWrite(autoCommitScope.transaction(), null);
        }
        if (written && BranchScope.current().isEmpty()) {
            hasWritten = true;
            enlistment.outsideWrites().onWrite();
        }
    }

    /** Called after a statement has failed; returns the exception to throw. */
    Exception onStatementFailure(SQLException e) {
        DriverView driver = guard.cachedDriver();
        if (driver == null || !driver.isReadOnlyViolation(e)) {
            return e;
        }
        Guards.WRITES.rejectStrayThread();
        Optional<BranchScope> readOnlyScope = BranchScope.current().filter(BranchScope::isReadOnly);
        if (readOnlyScope.isPresent()) {
            return Guards.WRITES.rejectWrite(readOnlyScope.get(), "a statement tried to write", e);
        }
        return autoCommitScope != null && guard.isEnabled()
                ? Refusals.autoCommitWrite(autoCommitScope.transaction(), e)
                : enlistment.outsideWrites().translateFailure(e);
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
            enlistment.outsideWrites().beforeCommit(guard.connection(), driver);
        }
    }
}
