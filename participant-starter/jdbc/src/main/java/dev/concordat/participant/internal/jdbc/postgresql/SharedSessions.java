package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.postgresql.PGConnection;

/**
 * Detects a connection pooler that gives each transaction a different server session, as PgBouncer does in transaction
 * mode. A session setting then affects other clients instead of the statements that it was meant for.
 */
final class SharedSessions {

    private static final String PID_QUERY = "select pg_catalog.pg_backend_pid()";

    private SharedSessions() {}

    /**
     * Checks whether two concurrent connections share a server process, or one of them changes its process. Call this
     * only behind a pooler; it assumes that the pooler's clients are mostly idle.
     *
     * @param connections provides at least two connections in auto-commit mode
     * @throws SQLException if two connections are not available, or the server does not respond
     */
    static boolean detect(DataSource connections) throws SQLException {
        try (Connection one = connections.getConnection();
                Connection two = connections.getConnection()) {
            if (one.unwrap(PGConnection.class).equals(two.unwrap(PGConnection.class))) {
                return false;
            }
            int first = backendPid(one);
            return backendPid(two) == first || backendPid(one) != first;
        }
    }

    private static int backendPid(Connection connection) throws SQLException {
        return Sql.query(connection, PID_QUERY, row -> {
            if (!row.next()) {
                throw new SQLException("the server did not return its process id");
            }
            return row.getInt(1);
        });
    }
}
