package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection.Work;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * Limits how long the starter's own statements wait for a response. By default, drivers wait forever for a host that is lost.
 * Setting the limit sends nothing. When it expires, the driver closes the connection, but the server may still execute the
 * statement, so its result is unknown.
 */
public final class NetworkTimeouts {

    /** For statements that a healthy server completes in milliseconds. It determines how soon a failover is noticed. */
    public static final Duration SHORT = Duration.ofSeconds(5);

    /** For statements whose work grows with a table, and for those that create one. */
    public static final Duration LONG = Duration.ofSeconds(15);

    private static final Logger LOG = LoggerFactory.getLogger(NetworkTimeouts.class);

    private NetworkTimeouts() {}

    /** Restores the earlier network timeout of a connection, unless that connection has broken. */
    public interface Limit extends AutoCloseable {
        Limit NONE = () -> {};

        @Override
        void close();
    }

    /** Lowers the connection's network timeout until the result is closed. A shorter timeout stays. */
    public static Limit lower(Connection connection, Duration limit) {
        return set(connection, limit, false);
    }

    /** Sets the network timeout of one of the starter's own connections until the result is closed, to at least {@link #SHORT}. */
    public static Limit raise(Connection connection, Duration limit) {
        return set(connection, limit.compareTo(SHORT) > 0 ? limit : SHORT, true);
    }

    /** Runs the work with at most the {@link #SHORT} timeout. */
    public static <T> T briefly(Connection connection, Work<T> work) throws SQLException {
        try (Limit limit = lower(connection, SHORT)) {
            return work.run();
        }
    }

    /** Returns a view of the starter's own connections in which they have the {@link #LONG} timeout. */
    public static DataSource extended(DataSource phaseTwo) {
        return new DelegatingDataSource(phaseTwo) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                BorrowedConnection borrowed = new BorrowedConnection(connection);
                borrowed.restoreOnClose(raise(connection, LONG));
                return borrowed.view();
            }
        };
    }

    private static Limit set(Connection connection, Duration limit, boolean mayRaise) {
        int millis = (int) Math.min(limit.toMillis(), Integer.MAX_VALUE);
        try {
            int own = connection.getNetworkTimeout();
            if (own > 0 && own <= millis && !mayRaise) {
                return Limit.NONE;
            }
            connection.setNetworkTimeout(Runnable::run, millis);
            return () -> restore(connection, own);
        } catch (SQLFeatureNotSupportedException | RuntimeException | AbstractMethodError e) {
            LOG.debug("A wrapper of the connection does not support network timeouts", e);
            return Limit.NONE;
        } catch (SQLException e) {
            LOG.debug("Could not set the network timeout of a connection, whose next statement will fail too", e);
            return Limit.NONE;
        }
    }

    private static void restore(Connection connection, int millis) {
        BorrowedConnection.cleanUpQuietly(connection, () -> {
            if (!connection.isClosed()) {
                connection.setNetworkTimeout(Runnable::run, millis);
            }
        });
    }
}
