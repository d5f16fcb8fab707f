package dev.concordat.participant.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Commits a transaction in one round trip if it has only read, by the word of the server: the batch fails before its COMMIT
 * where a transaction id was assigned, and the transaction goes on from the savepoint. The failure stands in the server's
 * log, so this is for transactions that seem to read.
 */
final class GuardedCommit {

    private static final String SAVEPOINT = "concordat_reader";

    /** A text cannot be cast to a number; nothing can, and is not assigned either. */
    private static final String SQL = "savepoint " + SAVEPOINT
            + "; select ('no reader, but transaction ' || pg_catalog.pg_current_xact_id_if_assigned()::text)::int;"
            + " commit";

    private static final String GO_ON = "rollback to savepoint " + SAVEPOINT + "; release savepoint " + SAVEPOINT;
    private static final String INVALID_TEXT = "22P02";

    private GuardedCommit() {}

    /** Whether it is committed; otherwise it has written, and is as it was. */
    static boolean commit(Connection connection, DriverView driver) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(SQL);
            return true;
        } catch (SQLException e) {
            if (!INVALID_TEXT.equals(e.getSQLState())) {
                throw e;
            }
        }
        // A driver that sets savepoints of its own has gone back already.
        if (driver.state() == DriverView.State.FAILED) {
            try (Statement statement = connection.createStatement()) {
                statement.execute(GO_ON);
            }
        }
        return false;
    }
}
