package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection.Work;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the network timeout of a {@link Wait}, which sends nothing. By default, drivers wait forever for a host that is lost. When
 * the timeout expires, the driver closes the connection, but the server may still execute the statement.
 */
public final class NetworkTimeouts {

    private static final Logger LOG = LoggerFactory.getLogger(NetworkTimeouts.class);

    private NetworkTimeouts() {}

    /** Restores the earlier network timeout of a connection, unless that connection has broken. */
    public interface Limit extends AutoCloseable {
        Limit NONE = () -> {};

        @Override
        void close();
    }

    /** Gives the connection the purpose's network timeout until the result is closed. A shorter timeout stays. */
    public static Limit lower(Connection connection, Wait purpose) {
        int millis = millis(purpose);
        return set(connection, millis, own -> own == 0 || own > millis);
    }

    /** Removes the timeout from one of the starter's own connections until the result is closed. A shorter one of the URL stays. */
    public static Limit lift(Connection connection) {
        return set(connection, 0, own -> own == millis(Wait.PHASE_TWO));
    }

    /** Like {@link #lift}, for a session that cannot be watched: its timeout is the time until a deadline. */
    public static Limit raise(Connection connection, Duration timeLeft) {
        int millis = (int) Math.min(timeLeft.toMillis(), Integer.MAX_VALUE);
        return set(connection, millis, own -> own == millis(Wait.PHASE_TWO) && own < millis);
    }

    /** Runs the work with at most the purpose's network timeout. */
    public static <T> T call(Connection connection, Wait purpose, Work<T> work) throws SQLException {
        try (Limit limit = lower(connection, purpose)) {
            return work.run();
        }
    }

    private static int millis(Wait purpose) {
        return Math.toIntExact(purpose.networkTimeout().toMillis());
    }

    private static Limit set(Connection connection, int millis, IntPredicate replaces) {
        try {
            int own = connection.getNetworkTimeout();
            if (!replaces.test(own)) {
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
