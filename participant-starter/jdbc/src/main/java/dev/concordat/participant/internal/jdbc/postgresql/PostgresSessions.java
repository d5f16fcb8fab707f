package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection.Work;
import dev.concordat.participant.internal.jdbc.dialect.ServerSessions;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The sessions of a PostgreSQL server. It lists those of all roles, but hides the state of another role's. */
final class PostgresSessions implements ServerSessions {

    private static final String LIST = """
            select pid, case when state is null or state = 'disabled' then 'HIDDEN'
                             when wait_event = 'SyncRep' and query ~ '(^|;)\\s*prepare transaction ' then 'AWAITING_STANDBY'
                             when wait_event = 'SyncRep' then 'COMMITTING'
                             when starts_with(state, 'idle') and clock_timestamp() - state_change > interval '%s seconds' then 'GONE'
                             else 'EXECUTING' end,
                   extract(epoch from clock_timestamp() - pg_catalog.pg_postmaster_start_time())::bigint
            from pg_catalog.pg_stat_activity where datname = current_database()
            """.formatted(Wait.SILENCE.toSeconds());

    @Override
    public void limitLockWaits(Connection connection, int seconds) throws SQLException {
        Sql.execute(connection, "set session lock_timeout = '" + seconds + "s'");
    }

    @Override
    public Listing list(Connection connection) throws SQLException {
        return asLogin(
                connection,
                () -> Sql.query(connection, LIST, row -> {
                    Map<Long, Activity> sessions = new HashMap<>();
                    long uptime = 0;
                    while (row.next()) {
                        sessions.put(row.getLong(1), Activity.valueOf(row.getString(2)));
                        uptime = row.getLong(3);
                    }
                    return new Listing(sessions, Duration.ofSeconds(uptime), true, false);
                }));
    }

    @Override
    public void end(Connection connection, long session) throws SQLException {
        asLogin(connection, () -> {
            Sql.execute(connection, "select pg_catalog.pg_terminate_backend(" + session + ")");
            return true;
        });
    }

    /** A role that the pool's initialization SQL has set may neither see nor end the sessions of its own login. */
    private static <T> T asLogin(Connection connection, Work<T> work) throws SQLException {
        return BorrowedConnection.inTransaction(connection, () -> {
            Sql.execute(connection, "set local role none");
            return work.run();
        });
    }
}
