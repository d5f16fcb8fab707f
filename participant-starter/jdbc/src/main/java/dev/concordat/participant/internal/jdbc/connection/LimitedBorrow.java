package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.watch.SessionWatch;
import dev.concordat.participant.internal.jdbc.watch.WatchedSession;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the waits on a connection that the starter has borrowed, for statements of its own. The limit begins when the pool lends
 * the connection, because a transaction manager sends the first statement.
 */
public final class LimitedBorrow {

    private static final Logger LOG = LoggerFactory.getLogger(LimitedBorrow.class);
    private static final ThreadLocal<@Nullable Wait> REQUESTED = new ThreadLocal<>();

    private final TargetConnection target;
    private NetworkTimeouts.Limit limit = NetworkTimeouts.Limit.NONE;

    LimitedBorrow(TargetConnection target) {
        this.target = target;
    }

    /** Runs the work, and limits the connections that it borrows. Each keeps the limit until it is closed. */
    public static <T extends @Nullable Object> T call(Wait purpose, Supplier<T> work) {
        Wait previous = REQUESTED.get();
        REQUESTED.set(purpose);
        try {
            return work.get();
        } finally {
            if (previous == null) {
                REQUESTED.remove();
            } else {
                REQUESTED.set(previous);
            }
        }
    }

    void onBorrow() {
        Wait purpose = REQUESTED.get();
        if (purpose == null) {
            return;
        }
        // The timeout covers the query that identifies a new connection, and stays if the session cannot be watched.
        limit = NetworkTimeouts.lower(target.current(), purpose);
        try {
            Location.Found found = target.isLazy() ? null : target.findKnown().orElse(null);
            if (found != null && SessionWatch.canWatch(found.metadata(), target.driver())) {
                endLimit();
                limit = watch(found, purpose, Duration.ZERO);
            }
        } catch (SQLException e) {
            LOG.debug("Could not identify the database of a connection, whose next statement will fail too", e);
        }
    }

    /** Leaves the waits to the application, whose statements follow. */
    void lift() throws SQLException {
        NetworkTimeouts.Limit next = target.locate() instanceof Location.Found found
                ? watch(found, Wait.HANDLER, Duration.ZERO)
                : NetworkTimeouts.Limit.NONE;
        endLimit();
        limit = next;
    }

    /** Lets statements that cannot be repeated wait like a vote, in a pool of the starter. */
    void extend(Duration timeLeft) throws SQLException {
        if (target.isLazy() || !(target.locate() instanceof Location.Found found)) {
            return;
        }
        endLimit();
        BorrowedConnection own = target.borrowed();
        NetworkTimeouts.Limit watched = watch(found, Wait.VOTE, timeLeft);
        NetworkTimeouts.Limit lifted = SessionWatch.canWatch(found.metadata(), target.driver())
                ? NetworkTimeouts.lift(own.connection())
                : NetworkTimeouts.raise(own.connection(), timeLeft);
        limit = () -> {
            lifted.close();
            watched.close();
        };
        // It returns to its pool early if the statements join a held transaction.
        own.restoreOnClose(limit);
    }

    private NetworkTimeouts.Limit watch(Location.Found found, Wait purpose, Duration timeLeft) throws SQLException {
        BorrowedConnection own = target.borrowed();
        WatchedSession session = found.database().watch().watch(purpose, found.metadata(), target.driver(), timeLeft);
        return () -> session.end().ifPresent(reason -> own.discardOnClose());
    }

    void endLimit() {
        limit.close();
        limit = NetworkTimeouts.Limit.NONE;
    }
}
