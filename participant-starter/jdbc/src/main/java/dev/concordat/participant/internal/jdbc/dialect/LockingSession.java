package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pool's connection whose session may hold a lock that outlives transactions. It stays out of the pool while the application
 * can still release that lock: through a connection that it has not closed, or in pending work of its scope. Then
 * all its locks are released, because the application's own attempt may have been refused. Thread-safe.
 */
public final class LockingSession {

    private static final Logger LOG = LoggerFactory.getLogger(LockingSession.class);

    /** How long after its timeout a transaction's outcome may still arrive. */
    private static final Duration MAX_GRACE = Duration.ofSeconds(10);

    /** The timeout of a saga can be days. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);

    private final Connection connection;
    private final String releaseSql;
    private final Set<BranchScope> scopes = new HashSet<>();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private int owners;
    private volatile boolean discardAtEnd;
    private State state = State.BORROWED;

    private enum State {
        BORROWED,
        IDLE,

        CLOSED
    }

    /** The {@link BorrowedConnection} that creates it is its first borrower. */
    LockingSession(Connection connection, String releaseSql) {
        this.connection = connection;
        this.releaseSql = releaseSql;
    }

    /** Keeps the session until {@link #removeOwner}. */
    public synchronized void addOwner() {
        owners++;
    }

    public void removeOwner() {
        closeIfUnused(() -> owners--);
    }

    /** Keeps the session while callbacks of the scope are pending. They may be dropped, so the wait has a limit. */
    public synchronized void keepForCallbacks(BranchScope scope) {
        if (scopes.add(scope)) {
            Duration grace = Collections.min(List.of(scope.timeout(), MAX_GRACE));
            Duration limit = Collections.min(List.of(scope.timeLeft().plus(grace), MAX_WAIT));
            var unused = closed.copy()
                    .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(timeout -> {
                        DaemonThreads.start("concordat-session-locks", () -> closeIfUnused(() -> scopes.remove(scope)));
                        return false;
                    });
        }
    }

    /** Closes the session without waiting for callbacks, once it has no owner or borrower. */
    public void ignoreCallbacks() {
        closeIfUnused(scopes::clear);
    }

    /** Returns a connection whose {@code close()} restores the session and gives it back; null if it is not available. */
    public @Nullable Connection tryBorrow(boolean autoCommit) throws SQLException {
        synchronized (this) {
            if (state != State.IDLE) {
                return null;
            }
            state = State.BORROWED;
        }
        BorrowedConnection borrowed = new BorrowedConnection(connection, this);
        try {
            borrowed.setAutoCommit(autoCommit);
            return borrowed.view();
        } catch (SQLException | RuntimeException e) {
            borrowed.discardOnClose();
            borrowed.close();
            throw e;
        }
    }

    /** Keeps a session that cannot be restored from returning to its pool. */
    void discardAtEnd() {
        discardAtEnd = true;
    }

    /** Takes the session back from its borrower, which has restored or discarded it. */
    void giveBack(boolean discarded) {
        if (discarded) {
            synchronized (this) {
                state = State.CLOSED;
            }
            close(false);
        } else {
            closeIfUnused(() -> state = State.IDLE);
        }
    }

    public void closeIfUnused() {
        closeIfUnused(() -> {});
    }

    private void closeIfUnused(Runnable change) {
        synchronized (this) {
            change.run();
            if (state == State.BORROWED
                    || state == State.CLOSED
                    || owners > 0
                    || !scopes.stream()
                            .allMatch(scope -> scope.pendingCallbacks().isEmpty())) {
                return;
            }
            state = State.CLOSED;
        }
        close(true);
    }

    /** If the release fails, the session is discarded, which also ends its locks. */
    private void close(boolean releaseLocks) {
        closed.complete(true);
        try (connection) {
            if (releaseLocks) {
                BorrowedConnection.cleanUp(
                        connection,
                        () -> BorrowedConnection.inAutoCommit(connection, () -> {
                            try (NetworkTimeouts.Limit limit = NetworkTimeouts.lower(connection, Wait.STATUS)) {
                                Sql.execute(connection, releaseSql);
                            }
                            return true;
                        }));
            }
            if (releaseLocks && discardAtEnd) {
                BorrowedConnection.discard(connection);
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("Could not return a session that had locks to its pool", e);
        }
    }
}
