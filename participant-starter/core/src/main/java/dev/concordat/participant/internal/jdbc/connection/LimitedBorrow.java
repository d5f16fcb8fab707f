package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.branch.WatchedSession;
import dev.concordat.participant.internal.jdbc.database.Databases.Location;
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
        watch();
        restoreTimeout();
    }

    /** Lets statements that cannot be repeated wait that long in a pool of the starter, unless a failover ends their wait. */
    void extend(Duration timeout) throws SQLException {
        if (!target.isLazy()) {
            watch();
            restoreTimeout();
            limit = NetworkTimeouts.raise(target.current(), timeout);
        }
    }

    private void watch() throws SQLException {
        if (watched == null && target.locate() instanceof Location.Found found) {
            watched = found.database()
                    .resource()
                    .branches()
                    .watch()
                    .watch(found.metadata().database(), target.driver());
        }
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
