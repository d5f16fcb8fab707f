package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.branch.EarlyPrepareBranch;
import dev.concordat.participant.internal.jdbc.branch.LocalBranch;
import dev.concordat.participant.internal.jdbc.conversation.HeldWork;
import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection.Work;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.lostupdate.ConnectionGuard;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalWorkResolver;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link ConnectionState} of one {@link EnlistingConnection}, and begins and ends its branches. */
final class ConnectionTransaction {

    private final SessionGuard guard;
    private final TargetConnection target;
    private final UnenlistedWork unenlisted;
    private final BranchOpener opener;
    private final ConnectionGuard lostUpdates;

    private ConnectionState state = ConnectionState.Unenlisted.INITIAL;
    private boolean commitFailed;

    /** The read-only branch that this local transaction has left, and whose cursors it may still read. */
    private @Nullable LocalBranch left;

    ConnectionTransaction(
            BranchEnlistment enlistment, SessionGuard guard, TargetConnection target, UnenlistedWork unenlisted) {
        this.guard = guard;
        this.target = target;
        this.unenlisted = unenlisted;
        this.opener = new BranchOpener(enlistment, target);
        this.lostUpdates = new ConnectionGuard(
                enlistment.lostUpdates(),
                enlistment.dialects(),
                new GuardedSession(guard, target.route(), this::state));
    }

    ConnectionGuard lostUpdates() {
        return lostUpdates;
    }

    ConnectionState state() {
        return state;
    }

    /** Returns the open branch, or null if the local transaction is not enlisted. */
    @Nullable
    LocalBranch branch() {
        return state.branch();
    }

    boolean isIndependent() {
        return state instanceof ConnectionState.Independent;
    }

    private Connection connection() {
        return target.current();
    }

    void beginIndependent(boolean readOnly) throws SQLException {
        state = new ConnectionState.Independent(state.unenlisted());
        if (readOnly) {
            guard.enableForTransaction(true);
        }
    }

    LocalBranch beginEarly(BranchScope scope, Work<Location> location) throws SQLException {
        target.locks().beforeBranch();
        EarlyPrepareBranch branch = opener.beginEarly(scope, location);
        state = new ConnectionState.Early(branch, state.unenlisted());
        return branch;
    }

    /** Begins work in the held transaction, and switches to its connection. */
    HeldWork beginHeld(BranchScope scope, Work<Location> location) throws SQLException {
        target.variables().capture();
        HeldWork work = opener.beginHeld(scope, location);
        work.requireVariables(target.variableValues(), target.variables()::putAll);
        guard.switchTo(work.borrowed(), new Attachment.Held());
        state = new ConnectionState.Held(work, state.unenlisted());
        return work;
    }

    /** Like {@link #beginHeld}, until {@link #endStatement}. {@code executes} is false if a statement is only created. */
    HeldWork beginStatement(BranchScope scope, Work<Location> location, boolean executes) throws SQLException {
        if (executes && !connection().getAutoCommit()) {
            state = new ConnectionState.Unenlisted(false, scope);
        }
        guard.disable();
        target.modes().beginSingleStatement();
        try {
            return beginHeld(scope, location);
        } catch (SQLException | RuntimeException e) {
            target.modes().endSingleStatement();
            throw e;
        }
    }

    void endStatement(HeldWork work) throws SQLException {
        try {
            if (work.equals(branch())) {
                end(work::endStatement);
            } else {
                target.switchToLazyConnection();
            }
        } finally {
            target.modes().endSingleStatement();
        }
    }

    /** Fails if the branch has lost its session or its local transaction. */
    void requireIntact(LocalBranch current) throws SQLException {
        requireSameSession(current);
        if (current.hasEnded()) {
            throw onEndedExternally(current);
        }
    }

    /** Rolls back both sessions and marks the global transaction rollback-only if a branch has changed its session. */
    void requireSameSession(LocalBranch current) throws SQLException {
        DriverView original = current.transaction().driver();
        if (original.isSessionOf(connection())) {
            return;
        }
        current.scope()
                .branches()
                .setRollbackOnly(AbortCode.VOTE_REFUSED, "the driver switched its physical connection");
        current.openBranch().rollBack(connection());
        throw Refusals.sessionSwitched(current.key().transaction());
    }

    /** Fails if the last statement has ended the local transaction of the branch. */
    void requireStillOpen(LocalBranch current, DriverView.State before) throws SQLException {
        boolean wasOpen = before == DriverView.State.OPEN || before == DriverView.State.FAILED;
        if (wasOpen && guard.driver().state() == DriverView.State.IDLE) {
            throw onEndedExternally(current);
        }
    }

    /** Held work stays until the application ends it, because only {@link #end} replaces the connection that the pool has got back. */
    private BranchRefusedException onEndedExternally(LocalBranch current) {
        if (!(state instanceof ConnectionState.Held)) {
            state = state.unenlisted();
        }
        return current.onEndedExternally();
    }

    void setAutoCommit(boolean on) throws SQLException {
        if (on && isClosedByFailedCommit()) {
            return;
        }
        try {
            if (on && branch() != null) {
                commit();
            }
            if (!on) {
                unenlisted.applyWritePolicy(null);
            }
        } catch (SQLException | RuntimeException e) {
            target.closer().restoreOnClose();
            throw e;
        }
        target.borrowed().setAutoCommit(on);
        if (on) {
            lostUpdates.onTransactionEnd();
        }
        if (branch() == null) {
            state = new ConnectionState.Unenlisted(!on, state.unenlisted().queriedIn());
        }
    }

    void commit() throws SQLException {
        lostUpdates.onTransactionEnd();
        closeLeftBranch();
        LocalBranch current = branch();
        if (current == null) {
            state = ConnectionState.Unenlisted.INITIAL;
            unenlisted.beforeCommit();
            connection().commit();
            return;
        }
        try {
            end(current::commit, ConnectionState.Unenlisted.INITIAL);
        } catch (SQLException | RuntimeException e) {
            commitFailed = true;
            throw e;
        }
    }

    /**
     * HikariCP closes a connection on some errors of PREPARE, such as 0A000. The transaction is over by then, and a failure
     * of the caller's cleanup would replace the exception that explains why.
     */
    private boolean isClosedByFailedCommit() throws SQLException {
        return commitFailed && branch() == null && connection().isClosed();
    }

    void rollback() throws SQLException {
        lostUpdates.onTransactionEnd();
        closeLeftBranch();
        LocalBranch current = branch();
        if (current != null) {
            end(current::rollBack, ConnectionState.Unenlisted.INITIAL);
            return;
        }
        BranchScope queriedIn = state.unenlisted().queriedIn();
        if (queriedIn != null) {
            // This cannot undo the queries that have joined, which may have written through a function.
            queriedIn.branches().local().recordRollback(LocalWorkResolver.current());
        }
        state = ConnectionState.Unenlisted.INITIAL;
        if (!isClosedByFailedCommit()) {
            connection().rollback();
        }
    }

    void close() throws SQLException {
        try {
            closeLeftBranch();
            if (branch() != null && !connection().isClosed()) {
                closeBranch();
            }
            guard.resetBeforeClose();
        } finally {
            onConnectionLost();
            target.closer().close();
        }
    }

    /** Leaves an early branch, so that the rest of the local transaction can join the held one. */
    void leaveBranch() throws SQLException {
        if (left == null && target.use().hasOpenStatements() && target.isDeclaredReadOnly()) {
            target.retire();
            left = branch();
            state = state.unenlisted();
        } else {
            closeBranch();
        }
    }

    private void closeLeftBranch() throws SQLException {
        LocalBranch open = left;
        left = null;
        if (open != null) {
            open.onCloseWhileOpen();
        }
    }

    /** Ends a branch that the application has neither committed nor rolled back. */
    private void closeBranch() throws SQLException {
        end(Objects.requireNonNull(branch())::onCloseWhileOpen);
    }

    void abort(Executor executor) throws SQLException {
        boolean inOwnBranch = state instanceof ConnectionState.Early;
        onConnectionLost();
        if (inOwnBranch) {
            BorrowedConnection.discard(connection());
        } else {
            target.borrowed().abort(executor);
        }
    }

    private void onConnectionLost() throws SQLException {
        lostUpdates.onTransactionEnd();
        LocalBranch current = branch();
        end(current == null ? () -> {} : current::onConnectionLost);
    }

    private void end(Sql.Action ending) throws SQLException {
        end(ending, state.unenlisted());
    }

    /** Leaves the state even if {@code ending} fails. A held transaction keeps the physical connection. */
    private void end(Sql.Action ending, ConnectionState.Unenlisted next) throws SQLException {
        boolean held = state instanceof ConnectionState.Held;
        state = next;
        try {
            ending.run();
        } finally {
            if (held) {
                target.switchToLazyConnection();
            }
        }
    }
}
