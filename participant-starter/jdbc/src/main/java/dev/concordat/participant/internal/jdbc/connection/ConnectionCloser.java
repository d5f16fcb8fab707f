package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.springframework.jdbc.support.JdbcUtils;

/** Returns the pooled connections of one application connection, and restores the last one where the application has not. */
final class ConnectionCloser {

    private final SessionGuard guard;
    private final SessionLocks locks;

    /** Connections that are no longer used, but whose result sets the application may still read. */
    private final List<BorrowedConnection> retired = new ArrayList<>(0);

    private boolean restoreOnClose;
    private BooleanSupplier returnsToPool = () -> false;
    private boolean mayBeRejected;

    ConnectionCloser(SessionGuard guard, SessionLocks locks) {
        this.guard = guard;
        this.locks = locks;
    }

    /** Keeps a connection that has been replaced as it is, until {@link #close}. */
    void retire(BorrowedConnection connection) {
        retired.add(connection);
    }

    /** Records that the application's attempt to reset the connection has failed here. */
    void restoreOnClose() {
        restoreOnClose = true;
    }

    /** Keeps a pool from lending the session again. */
    void discardOnClose() {
        if (returnsToPool.getAsBoolean()) {
            guard.borrowed().discardOnClose();
            restoreOnClose();
        }
    }

    /** Sets the check of whether closing the connection returns it to a pool. A shared connection must not be reset. */
    void setReturnsToPool(BooleanSupplier check) {
        returnsToPool = check;
    }

    /**
     * Makes {@link #close} undo the settings that the application has not reset. A rejection is unchecked, so it may skip
     * that reset, and Tomcat's pool would keep auto-commit off.
     */
    void expectRejection() {
        mayBeRejected = true;
    }

    /** Calls {@link #expectRejection} if the thread has a scope. */
    void onUse() {
        if (BranchScope.current().isPresent()) {
            expectRejection();
        }
    }

    /** Closes the connection. Undoing its own changes is otherwise left to the application and its pool. */
    void close() throws SQLException {
        retired.forEach(connection -> JdbcUtils.closeConnection(connection.view()));
        retired.clear();
        locks.close();
        if (restoreOnClose
                || guard.borrowed().lockingSession() != null
                || (mayBeRejected && guard.borrowed().isChanged() && returnsToPool.getAsBoolean())) {
            guard.borrowed().close();
        } else {
            guard.connection().close();
        }
    }
}
