package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection whose transaction holds a snapshot open.
 *
 * @param connection a {@link BorrowedConnection#view}, which rolls back when it is closed
 * @param lock held while a reader executes a statement on the connection
 * @param reader created before the first statement, because writers are paused while the session is opened
 */
public record SnapshotSession(
        Connection connection,
        ConnectionMetadata metadata,
        Lock lock,
        AtomicReference<SnapshotSql.@Nullable SessionReader> reader) {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSession.class);

    /** Returns how the handles of a database begin. The prefix differs on a replica and after a restart. */
    public static String handlePrefix(ConnectionMetadata metadata) {
        return metadata.database().cloneTag() + ".";
    }

    /** Ends the snapshot, without waiting for a statement that is still running. */
    public void close() {
        boolean idle = lock.tryLock();
        try (connection) {
            if (!idle) {
                BorrowedConnection.discard(connection);
            }
        } catch (SQLException e) {
            LOG.debug("The connection of a snapshot was broken when it was released", e);
        } finally {
            if (idle) {
                lock.unlock();
            }
        }
    }
}
