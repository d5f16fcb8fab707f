package dev.concordat.participant.internal.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.postgresql.PGConnection;

/**
 * Whether a pooler between us and the server gives every transaction another session, as PgBouncer does in transaction mode.
 * What is set for a session then holds for strangers, and not for the statements that it was set for.
 */
public final class SharedSessions {

    private static final String PROCESS = "select pg_catalog.pg_backend_pid()";

    private SharedSessions() {}

    /**
     * To be asked behind a pooler only, whose clients are at rest as a rule: two of them who are there at once share a process
     * then, or one of them changes it.
     *
     * @param connections in auto-commit mode, two at least
     * @throws SQLException if two cannot be had, or the server does not answer
     */
    public static boolean areGivenBy(DataSource connections) throws SQLException {
        try (Connection one = connections.getConnection();
                Connection two = connections.getConnection()) {
            if (one.unwrap(PGConnection.class).equals(two.unwrap(PGConnection.class))) {
                return false;
            }
            int first = process(one);
            return process(two) == first || process(one) != first;
        }
    }

    private static int process(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(PROCESS)) {
            if (!row.next()) {
                throw new SQLException("the server did not return its process id");
            }
            return row.getInt(1);
        }
    }
}
