package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The statements of consistent reads in one product. Thread-safe. */
public sealed interface SnapshotSql {

    /**
     * An open snapshot.
     *
     * @param export the server's name for it, if other sessions can import it
     */
    record Snapshot(String handle, @Nullable String export) {}

    /** Begins a read-only transaction that holds a new snapshot. Auto-commit must be off. */
    Snapshot open(Connection connection, Duration timeout) throws SQLException;

    /** Returns why the server may be a replica although it accepts writes, with the remedy. */
    default Optional<String> findReplication(Connection connection) throws SQLException {
        return Optional.empty();
    }

    /** Whether the account may select from a table of the application, and change no table. */
    boolean mayOnlyRead(Connection connection) throws SQLException;

    /** Whether the database has a fence table, in a product whose lasting id does not imply that. */
    default boolean isSetUp(Connection connection) throws SQLException {
        return true;
    }

    /** Creates a restore point and returns its position in the server's log. */
    String createRestorePoint(Connection connection, String name) throws SQLException;

    /** Whether the SQL may run in a snapshot. It may still be a write that the server rejects. */
    boolean permits(String sql);

    /** A product in which any session can import a snapshot. */
    non-sealed interface Importable extends SnapshotSql {

        /**
         * Makes the connection's transaction read-only and sets its snapshot. In auto-commit mode, begins a transaction
         * that the caller must end with SQL, also after a failure.
         *
         * @param handle from the request, so not trusted
         * @throws SQLException unless the transaction now reads exactly that snapshot
         */
        void importSnapshot(Connection connection, String handle) throws SQLException;

        /**
         * Ends the transaction. In the same round trip, finds a table that it has read and that does not show the snapshot.
         *
         * @param locksReleased whether the locks no longer show what was read, so that all tables must be unchanged
         */
        Optional<Violation> endTransaction(Connection connection, boolean commit, boolean locksReleased)
                throws SQLException;
    }

    /** A product in which only the session that opened a snapshot can read it. */
    non-sealed interface SessionBound extends SnapshotSql {

        /** Fails unless the transaction of {@link #open} is still the session's current one. */
        void verify(Connection connection) throws SQLException;

        /** Returns the reader of the snapshot that {@link #open} has opened in this session. */
        SessionReader reader(Connection session, String handle);
    }

    /** Runs queries in the session of a snapshot, in place of the application's connections. Not thread-safe. */
    interface SessionReader {

        /**
         * Runs the execution with the session state of {@code own}, the application's connection.
         *
         * @throws Violation if the result would not be that of the snapshot
         */
        @Nullable
        Object execute(Connection own, String sql, Execution execution) throws SQLException;
    }

    /** The execution of a statement of the application. */
    @FunctionalInterface
    interface Execution {
        @Nullable
        Object run() throws SQLException;
    }

    /** The reason why data is not from the snapshot. */
    final class Violation extends SQLException {

        private static final long serialVersionUID = 1L;

        private final boolean retryable;

        private Violation(String message, boolean retryable) {
            super(message);
            this.retryable = retryable;
        }

        /** For a table or view that a new snapshot would show correctly. */
        public static Violation changed(String table) {
            return new Violation(
                    table + " was created, replaced, truncated or rewritten after the snapshot was taken", true);
        }

        /** For anything that no snapshot covers. The message includes the remedy. */
        public static Violation unversioned(String message) {
            return new Violation(message, false);
        }

        /** Whether a new snapshot may succeed. */
        public boolean isRetryable() {
            return retryable;
        }
    }
}
