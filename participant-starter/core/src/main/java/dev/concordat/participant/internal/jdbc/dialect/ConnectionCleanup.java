package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.support.JdbcUtils;

/** Keeps a connection whose session state is in doubt from being used again. */
public final class ConnectionCleanup {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionCleanup.class);

    private ConnectionCleanup() {}

    /** Statements that return a session to its normal state. */
    @FunctionalInterface
    public interface Cleanup {
        void run() throws SQLException;
    }

    /** Runs the cleanup. If it fails, discards the connection and rethrows the failure. */
    public static void cleanUp(Connection connection, Cleanup cleanup) throws SQLException {
        try {
            cleanup.run();
        } catch (SQLException | RuntimeException e) {
            discard(connection);
            throw e;
        }
    }

    /**
     * Ends the session, never by a reset. The server rolls back its transaction unless that is prepared. The caller still
     * closes the connection.
     */
    public static void discard(Connection connection) {
        try {
            new Dialects().of(connection).abort(connection);
        } catch (SQLException e) {
            LOG.debug("Could not abort a connection, which may be closed already", e);
        }
        // A pool evicts a connection only after a call on it has failed. MariaDB's driver checks only this overload.
        try {
            JdbcUtils.closeStatement(
                    connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_READ_ONLY));
        } catch (SQLException expected) {
            LOG.trace("A discarded connection is closed", expected);
        }
    }
}
