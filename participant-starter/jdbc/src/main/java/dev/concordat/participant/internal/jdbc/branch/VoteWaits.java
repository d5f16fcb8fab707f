package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection.Work;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import dev.concordat.participant.internal.jdbc.dialect.NoResponseException;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.watch.SessionWatch;
import dev.concordat.participant.internal.jdbc.watch.WatchedSession;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Limits the waits of one vote, as {@link Wait#VOTE}. Only the driver can end a wait for a lost session. If a wrapper hides it, the
 * statement gets a network timeout instead, and the vote waits without a connection.
 */
final class VoteWaits {

    private final BranchStart start;
    private final SessionWatch watch;
    private final Connection connection;
    private final Duration timeLeft;
    private final long startNanos = System.nanoTime();

    VoteWaits(BranchStart start, SessionWatch watch, Connection connection, Duration timeLeft) {
        this.start = start;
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
            return NetworkTimeouts.call(connection, Wait.VOTE, statements);
        }
        Duration left = timeLeft.minusNanos(System.nanoTime() - startNanos);
        WatchedSession session = watch.watch(Wait.VOTE, start.session(), start.driver(), left);
        try {
            return SessionWatch.canWatch(start.session(), start.driver())
                    ? statements.run()
                    : NetworkTimeouts.call(connection, Wait.VOTE, statements);
        } catch (SQLException e) {
            throw SqlStates.isConnectionFailure(e) ? onConnectionFailure(session, e) : e;
        } finally {
            if (session.end().isPresent()) {
                BorrowedConnection.discard(connection);
            }
        }
    }

    private static SQLException onConnectionFailure(WatchedSession session, SQLException failure) {
        boolean timedOut = session.age().compareTo(Wait.VOTE.networkTimeout()) >= 0;
        if (timedOut) {
            // The server may still complete the statement, and the caller then finds the branch prepared.
            session.awaitLoss();
        }
        Optional<String> loss = session.end();
        return loss.isPresent() || timedOut
                ? new NoResponseException(loss.orElse("the transaction has timed out"), failure)
                : failure;
    }
}
