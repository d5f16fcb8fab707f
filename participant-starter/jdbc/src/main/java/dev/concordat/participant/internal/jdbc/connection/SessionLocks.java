package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.LockingSession;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.PendingCallbacks;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The sessions in which one application connection may have taken a session-level lock, such as {@code pg_advisory_lock} or
 * {@code GET_LOCK}. The connection, its scope and the scope's callbacks return to those sessions, because no other can release the lock.
 */
final class SessionLocks implements PendingCallbacks.Resource {

    private final SessionGuard guard;
    private final ConnectionRoute route;
    private final BranchEnlistment enlistment;
    private final CopyOnWriteArrayList<LockingSession> sessions = new CopyOnWriteArrayList<>();

    /** Whether the current session has locked outside a branch. That is left to the application, until a branch interferes. */
    private boolean lockedOutsideBranch;

    private volatile boolean staysInOtherSchema;
    private boolean closed;

    SessionLocks(SessionGuard guard, ConnectionRoute route, BranchEnlistment enlistment) {
        this.guard = guard;
        this.route = route;
        this.enlistment = enlistment;
    }

    /** Returns a session that the thread's scope or callback has locked in, or null. {@code pool} is null if it routes. */
    static @Nullable Connection borrowFromScope(@Nullable DirectPool pool) throws SQLException {
        for (PendingCallbacks.Resource resource : PendingCallbacks.currentResources()) {
            Connection session = resource instanceof SessionLocks locks ? locks.lend(pool) : null;
            if (session != null) {
                return session;
            }
        }
        return null;
    }

    private @Nullable Connection lend(@Nullable DirectPool pool) throws SQLException {
        DirectPool own = lendingPool();
        if (own == null && BranchScope.current().isEmpty()) {
            // The callback may need another database or schema, and must not wait for a pool that such sessions have
            // emptied.
            sessions.forEach(LockingSession::ignoreCallbacks);
        }
        return own != null && own.equals(pool) ? borrow(own.isAutoCommit()) : null;
    }

    /** Returns one of the sessions, or null if none is available. */
    @Nullable
    Connection borrow(boolean autoCommit) throws SQLException {
        for (LockingSession session : sessions) {
            Connection connection = session.tryBorrow(autoCommit);
            if (connection != null) {
                return connection;
            }
        }
        return null;
    }

    /** Called before a statement runs in the current session. */
    void beforeStatement(String sql, boolean inBranch) throws SQLException {
        if (inBranch && guard.rules().mayTakeSessionLock(sql, enlistment::stores)) {
            keepCurrentSession();
        } else if (!inBranch && (sql.contains("_lock") || sql.contains("_LOCK"))) {
            // Other statements outside a branch are not worth parsing.
            lockedOutsideBranch |= guard.rules().mayTakeSessionLock(sql, List::of);
        }
    }

    /** Called before the current session begins a branch, or is given up for a held transaction. */
    void beforeBranch() throws SQLException {
        if (lockedOutsideBranch) {
            lockedOutsideBranch = false;
            keepCurrentSession();
        }
    }

    /** Keeps the current session out of the pool until its locks are released. */
    void keepCurrentSession() throws SQLException {
        LockingSession session = guard.borrowed().markLocking(guard.rules().releaseSessionLocks());

        checkSchema();
        if (sessions.addIfAbsent(session)) {
            session.addOwner();
        }
        BranchScope.current().ifPresent(scope -> {
            scope.pendingCallbacks().keep(this);
            session.keepForCallbacks(scope);
            if (lendingPool() != null) {
                // A later local transaction may release the lock.
                scope.pendingCallbacks().awaitEndOf(scope);
            }
        });
    }

    /** Returns the pool whose borrowers can use the sessions; null if those may lead to another database or schema. */
    private @Nullable DirectPool lendingPool() {
        return staysInOtherSchema ? null : route.pool();
    }

    private void checkSchema() {
        BorrowedConnection current = guard.borrowed();
        if (current.lockingSession() != null && route.session().hasSchema() && !current.restoresSchema()) {
            staysInOtherSchema = true;
        }
    }

    @Override
    public boolean isUsedBy(BranchScope scope) {
        return enlistment.undecidedWork().isHeld(scope);
    }

    @Override
    public void afterCallbacks() {
        sessions.forEach(LockingSession::closeIfUnused);
    }

    /** Called when the application closes its connection. */
    void close() {
        if (!closed) {
            closed = true;
            checkSchema();
            sessions.forEach(LockingSession::removeOwner);
        }
    }
}
