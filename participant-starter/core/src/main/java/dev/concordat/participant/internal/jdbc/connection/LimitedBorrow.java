package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.branch.SessionWatch;
import dev.concordat.participant.internal.jdbc.branch.WatchedSession;
import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The network timeout of a connection that the starter has borrowed, for statements of its own. It is
 * set when the pool lends the connection, because a transaction manager sends the first statement.
 */
public final class LimitedBorrow {

    private static final ThreadLocal<@Nullable Duration> REQUESTED = new ThreadLocal<>();

    private final TargetConnection target;
    private NetworkTimeouts.Limit limit = NetworkTimeouts.Limit.NONE;
    private @Nullable WatchedSession watched;

    LimitedBorrow(TargetConnection target) {
        this.target = target;
    }

    /** Runs the work, and gives that timeout to the connections that it borrows. Each keeps it until it is closed. */
    public static <T extends @Nullable Object> T call(Duration timeout, Supplier<T> work) {
        Duration previous = REQUESTED.get();
        REQUESTED.set(timeout);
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

    /**
     * Gives the connection its own timeout back, because the application's statements follow. A failover still ends their wait,
     * since they run on a thread of phase two.
     */
    void lift() throws SQLException {
        if (watched == null && target.locate() instanceof Location.Found found) {
            watched = watchOf(found).watch(found.metadata().database(), target.driver());
        }
        restoreTimeout();
    }

    /** Lets statements that cannot be repeated wait that long in a pool of the starter, unless their session is lost. */
    void extend(Duration timeout) throws SQLException {
        if (target.isLazy() || !(target.locate() instanceof Location.Found found)) {
            return;
        }
        restoreTimeout();
        BorrowedConnection own = target.borrowed();
        DriverView driver = target.driver();
        WatchedSession session =
                watchOf(found).watchVote(found.metadata().database(), driver, driver.sessionId(found.metadata()));
        NetworkTimeouts.Limit raised = NetworkTimeouts.raise(own.connection(), timeout);
        limit = () -> {
            raised.close();
            session.end().ifPresent(reason -> own.discardOnClose());
        };
        // It returns to its pool early if the statements join a held transaction.
        own.restoreOnClose(limit);
    }

    private static SessionWatch watchOf(Location.Found found) {
        return found.database().resource().branches().watch();
    }

    void onBorrow() {
        Duration timeout = REQUESTED.get();
        if (timeout != null) {
            limit = NetworkTimeouts.lower(target.current(), timeout);
        }
    }

    void beforeClose() {
        restoreTimeout();
        if (watched != null && watched.end().isPresent()) {
            target.closer().discardOnClose();
        }
        watched = null;
    }

    private void restoreTimeout() {
        limit.close();
        limit = NetworkTimeouts.Limit.NONE;
    }
}
