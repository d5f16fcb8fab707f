package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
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

        /** Ends the transaction. In the same round trip, finds a table that it has read and whose storage is newer than the snapshot. */
        Optional<String> endTransaction(Connection connection, boolean commit) throws SQLException;
    }

    /** A product in which only the session that opened a snapshot can read it. */
    non-sealed interface SessionBound extends SnapshotSql {

        /** Fails unless the transaction of {@link #open} is still the session's current one. */
        void verify(Connection connection) throws SQLException;

        /** Whether a query failed because a table's storage is newer than the snapshot. */
        boolean isTableRewritten(SQLException failure);

        /** Returns the tables, views and routines of the session's schema that return current rows despite the snapshot. */
        Set<String> listUnversionedObjects(Connection connection) throws SQLException;

        /** Returns one of those objects that the SQL uses. */
        Optional<String> findReference(String sql, Set<String> objects);
    }
}
