package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import java.sql.Connection;
import java.sql.SQLException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The read-only mode, isolation level and auto-commit mode that the application expects of whichever connection is behind its own. */
final class ConnectionModes {

    private final SessionGuard guard;
    private final ConnectionRoute route;
    private final ReadConflicts readConflicts;
    private Unit unit = Unit.TRANSACTION;
    private boolean readOnlyRequested;

    /** The pool's isolation level, once the application has set one, and the level that it has set instead. */
    private int initialIsolation;

    private int requestedIsolation;

    /** What the connection's work in a held transaction consists of. */
    private enum Unit {
        TRANSACTION,
        STATEMENT,
        AUTO_COMMIT_STATEMENT
    }

    ConnectionModes(SessionGuard guard, ConnectionRoute route, ReadConflicts readConflicts) {
        this.guard = guard;
        this.route = route;
        this.readConflicts = readConflicts;
    }

    /** Records the read-only mode of a connection that is about to be replaced, which its pool may have set. */
    void capture() throws SQLException {
        readOnlyRequested = isDeclaredReadOnly();
    }

    void applyTo(BorrowedConnection replacement) throws SQLException {
        replacement.setAutoCommit(unit == Unit.AUTO_COMMIT_STATEMENT);
        replacement.setReadOnly(readOnlyRequested);
        if (requestedIsolation != 0) {
            replacement.setTransactionIsolation(requestedIsolation);
        }
    }

    void applyIsolationTo(BorrowedConnection replacement, Connection fetched) throws SQLException {
        if (requestedIsolation != 0) {
            replacement.setFetchedIsolation(fetched, requestedIsolation);
        }
    }

    /** Makes the next unit of work one statement, after which the connection keeps its auto-commit mode. */
    void beginSingleStatement() throws SQLException {
        unit = guard.connection().getAutoCommit() ? Unit.AUTO_COMMIT_STATEMENT : Unit.STATEMENT;
    }

    void endSingleStatement() {
        unit = Unit.TRANSACTION;
    }

    boolean isSingleStatement() {
        return unit != Unit.TRANSACTION;
    }

    /** {@code unwrapped} is whether statements may bypass the wrapper. */
    void setReadOnly(boolean on, boolean unwrapped) throws SQLException {
        readOnlyRequested = on;
        guard.setReadOnly(on, unwrapped);
    }

    /** Returns the mode that the application has chosen. A held connection is writable, because later work may write. */
    boolean isReadOnly() throws SQLException {
        if (guard.attachment() instanceof Attachment.Held) {
            return readOnlyRequested;
        }
        // Connector/J queries the server, and so would report the starter's own guard.
        return guard.isEnabled() ? isDeclaredReadOnly() : guard.connection().isReadOnly();
    }

    boolean isDeclaredReadOnly() throws SQLException {
        return guard.isLazy() ? readOnlyRequested : guard.driver().isReadOnly(guard.connection());
    }

    void setTransactionIsolation(int level) throws SQLException {
        if (initialIsolation == 0) {
            initialIsolation = guard.borrowed().initialIsolation();
        }
        guard.borrowed().setTransactionIsolation(level);
        requestedIsolation = level == initialIsolation ? 0 : level;
    }

    boolean detectsReadConflicts() throws SQLException {
        return readConflicts.areDetected(guard, requestedIsolation);
    }

    /** Whether a read-only Spring transaction has a session that is read-only by default. A lazy proxy then omits {@code setReadOnly}. */
    boolean readsInReadOnlySession() throws SQLException {
        return TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && readConflicts.defaults(guard, requestedIsolation).readOnly();
    }

    /** Whether the connection is read-only without the application's request. */
    boolean isFromReadOnlyPool() throws SQLException {
        return route.hasReadOnlyPool() || (!readOnlyRequested && isDeclaredReadOnly());
    }

    /** Returns zero if the application accepts the default. Spring sets no level that the connection seems to have already. */
    int requestedIsolation() {
        Integer declared = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
        return declared == null || isSingleStatement() ? requestedIsolation : declared;
    }

    /** Returns the pool's level, given the one that the session has now. */
    int defaultIsolation(int current) {
        return requestedIsolation == 0 ? current : initialIsolation;
    }
}
