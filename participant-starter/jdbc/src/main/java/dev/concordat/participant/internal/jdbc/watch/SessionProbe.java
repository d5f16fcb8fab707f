package dev.concordat.participant.internal.jdbc.watch;

import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.ServerSessions;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.support.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the {@link Evidence} about a database's sessions. Thread-safe. */
public final class SessionProbe {

    private static final Logger LOG = LoggerFactory.getLogger(SessionProbe.class);

    private final DataSource connections;
    private final Dialects dialects;

    /** The waits should not be able to use up {@code connections}, and each should be new, because the primary may move. */
    public SessionProbe(DataSource connections, Dialects dialects) {
        this.connections = connections;
        this.dialects = dialects;
    }

    /** Passes the evidence to {@code judge} within {@link Wait#SILENCE}, and ends the sessions whose ids that returns. */
    void run(Function<Evidence, List<Long>> judge) throws InterruptedException {
        FutureTask<Boolean> task = new FutureTask<>(() -> query(judge));
        long start = System.nanoTime();
        DaemonThreads.start("concordat-session-probe", task);
        try {
            var unused = task.get(Wait.SILENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            var unused = judge.apply(new Evidence.Silent(Wait.SILENCE));
        } catch (ExecutionException e) {
            LOG.debug("Could not list the sessions of a database", e);
            var unused = judge.apply(
                    e.getCause() instanceof SQLException sql && SqlStates.isSilence(sql)
                            ? new Evidence.Silent(Duration.ofNanos(System.nanoTime() - start))
                            : new Evidence.Refused());
        }
    }

    private boolean query(Function<Evidence, List<Long>> judge) throws SQLException {
        try (Connection connection = connections.getConnection()) {
            Dialect dialect = dialects.of(connection);
            ServerSessions sessions = dialect.sessions();
            Evidence evidence = new Evidence.Listed(dialect.metadata(connection, false), sessions.list(connection));
            for (long session : judge.apply(evidence)) {
                end(sessions, connection, session);
            }
            return true;
        }
    }

    private static void end(ServerSessions sessions, Connection connection, long session) {
        try {
            sessions.end(connection, session);
        } catch (SQLException e) {
            LOG.debug("Could not end a session, which may have ended already, session={}", session, e);
        }
    }
}
