package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.context.BranchScope;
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
    private @Nullable BranchScope autoCommitIn;

    private boolean hasWritten;

    UnenlistedWork(SessionGuard guard, BranchEnlistment enlistment) {
        this.guard = guard;
        this.enlistment = enlistment;
    }

    /**
     * Allows writes, unless the service may write only in global transactions, or the thread was started in a global
     * transaction but has no transaction context.
     */
    void allowIfPermitted() throws SQLException {
        if (BranchScope.current().isPresent()
                || !(enlistment.outside().areRefused()
                        || BranchScope.strayedFrom().isPresent())) {
            guard.off();
        } else if (guard.connection().getAutoCommit() || guard.isOn()) {
            guard.on();
        } else {
            guard.onForThisTransaction();
        }
    }

    /** Prevents an auto-commit statement in a global transaction from writing; {@code sql} is its text, if known. */
    void autoCommit(BranchScope scope, @Nullable String sql) throws SQLException {
        if (enlistment.independentPackages().isCaller()) {
            autoCommitIn = null;
            guard.off();
            return;
        }
        autoCommitIn = scope;
        if (enlistment.closesAutoCommit()) {
            if (sql != null) {
                guard.driver().rules().checkAutoCommit(scope.transaction(), sql, enlistment::stores);
            }
            guard.on();
        }
    }

    /** Prevents a local transaction in a read-only call from writing. */
    void readOnlyCall(BranchScope scope, @Nullable String sql) throws SQLException {
        scope.markRead();
        if (sql != null && guard.driver().rules().mayLeaveReadOnlyTransaction(sql)) {
            throw Guards.WRITES.rejectWrite(scope, "a statement tried to leave the read-only transaction", null);
        }
        guard.onForThisTransaction();
    }

    /** Called after a statement has succeeded. */
    void succeeded(boolean written) {
        if (autoCommitIn != null && guard.wasSwitchedOff()) {
            autoCommitIn.branches().setRollbackOnly("auto-commit-write", "the read-only mode was switched off by SQL");
            throw Refusals.writesOutside(autoCommitIn.transaction(), null);
        }
        if (written && BranchScope.current().isEmpty()) {
            hasWritten = true;
            enlistment.outside().written();
        }
    }

    /** Called after a statement has failed; returns the exception to throw. */
    Exception failed(SQLException e) {
        DriverView driver = guard.knownDriver();
        if (driver == null || !driver.isReadOnlyViolation(e)) {
            return e;
        }
        Guards.WRITES.rejectStrayThread();
        Optional<BranchScope> unlisted = BranchScope.current().filter(BranchScope::isReadOnly);
        if (unlisted.isPresent()) {
            return Guards.WRITES.rejectWrite(unlisted.get(), "a statement tried to write", e);
        }
        return autoCommitIn != null && guard.isOn()
                ? Refusals.writesOutside(autoCommitIn.transaction(), e)
                : enlistment.outside().explained(e);
    }

    /** Called before the commit of a local transaction. */
    void committing() throws SQLException {
        boolean known = hasWritten;
        hasWritten = false;
        DriverView driver = guard.knownDriver();
        if (!known
                && driver != null
                && BranchScope.current().isEmpty()
                && driver.state() != DriverView.State.IDLE
                && !driver.isReadOnly(guard.connection())) {
            enlistment.outside().committing(guard.connection(), driver);
        }
    }
}
