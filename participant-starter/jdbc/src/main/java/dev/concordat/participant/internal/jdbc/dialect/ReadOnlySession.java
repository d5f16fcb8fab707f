package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Makes the server reject writes by statements outside a local transaction, including writes through functions. It uses
 * a session setting, which also covers statements on the unwrapped driver connection.
 */
public interface ReadOnlySession {

    /** Whether this object has made the session read-only. */
    boolean isEnabled();

    /** Makes the session read-only. Takes one round trip the first time and none afterwards. */
    void enable() throws SQLException;

    /** Makes only this transaction read-only, in one round trip. MySQL and MariaDB commit an open one first. */
    void enableForTransaction() throws SQLException;

    /** Whether the server reports that read-only mode has since been switched off. */
    boolean wasDisabledExternally();

    /** Ends read-only mode. Takes one round trip if it was on. */
    void disable() throws SQLException;

    /** As {@link #disable}, after a driver wrapper has switched to another session. The setting belongs to the old one. */
    void disableInPreviousSession() throws SQLException;

    /** Called after {@link Connection#setReadOnly}, which some drivers implement with the same session setting. */
    default void onDriverModeChanged() throws SQLException {}

    /** Whether the next auto-commit query should get a {@link #beginStatement transaction} instead of the session setting. */
    default boolean prefersStatementGuard() {
        return false;
    }

    /** Whether read-only mode allows some writes, which only {@link #beginStatement} detects. */
    default boolean missesWrites() {
        return false;
    }

    /** Runs the next auto-commit statement in a read-only transaction of its own. Only for a session that prefers it, or misses writes. */
    default StatementGuard beginStatement() throws SQLException {
        throw new IllegalStateException("This database guards only sessions and local transactions");
    }

    /** The transaction of one statement. */
    interface StatementGuard extends AutoCloseable {

        /** Ends the transaction. If the statement has written, undoes it and throws as the server does in read-only mode. */
        @Override
        void close() throws SQLException;
    }
}
