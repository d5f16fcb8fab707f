package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection.Work;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import dev.concordat.participant.internal.jdbc.dialect.NoResponseException;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Limits the waits of one vote. A statement may take until the transaction's deadline, unless {@link SessionWatch} finds its
 * session lost. Only the driver can end such a wait. If a wrapper hides it, the statement gets a short timeout instead, and the
 * vote waits without a connection.
 */
final class VoteWaits {

    private final BranchStart start;
    private final long sessionId;
    private final SessionWatch watch;
    private final Connection connection;
    private final Duration timeLeft;
    private final long startNanos = System.nanoTime();

    VoteWaits(BranchStart start, long sessionId, SessionWatch watch, Connection connection, Duration timeLeft) {
        this.start = start;
        this.sessionId = sessionId;
        this.watch = watch;
        this.connection = connection;
        this.timeLeft = timeLeft;
    }

    void run(Sql.Action statements) throws SQLException {
        call(() -> {
            statements.run();
            return true;
        });
    }

    /**
     * Runs statements on the vote's connection.
     *
     * @throws NoResponseException if the wait was cut short
     */
    <T> T call(Work<T> statements) throws SQLException {
        if (start.session().standby()) {
            // The branch has only read, and the primary does not list its session.
            return NetworkTimeouts.briefly(connection, statements);
        }
        Duration left = timeLeft.minusNanos(System.nanoTime() - startNanos);
        boolean interruptible = start.driver().socketCloser().isPresent();
        Duration timeout = interruptible && left.compareTo(NetworkTimeouts.SHORT) > 0 ? left : NetworkTimeouts.SHORT;
        WatchedSession session = watch.watchVote(start.session().database(), start.driver(), sessionId);
        try (NetworkTimeouts.Limit limit = NetworkTimeouts.lower(connection, timeout)) {
            return statements.run();
        } catch (SQLException e) {
            throw SqlStates.isConnectionFailure(e) ? onConnectionFailure(session, left, e) : e;
        } finally {
            if (session.end().isPresent()) {
                BorrowedConnection.discard(connection);
            }
        }
    }

    private SQLException onConnectionFailure(WatchedSession session, Duration left, SQLException failure) {
        boolean timedOut = session.age().compareTo(NetworkTimeouts.SHORT) >= 0;
        if (timedOut) {
            // The server may still complete the statement, and the caller then finds the branch prepared.
            session.awaitLoss(left);
        }
        Optional<String> loss = session.end();
        if (loss.isPresent()) {
            return new NoResponseException(loss.get(), failure);
        }
        if (timedOut) {
            watch.onVoteTimeout();
            return new NoResponseException("the transaction has timed out", failure);
        }
        return failure;
    }
}
