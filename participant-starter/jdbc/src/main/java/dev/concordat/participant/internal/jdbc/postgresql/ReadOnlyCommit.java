package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Commits a transaction in one round trip if the server confirms that it has only read. If a transaction id was
 * assigned, the batch fails before its COMMIT, and the transaction continues from a savepoint. The failure appears in
 * the server's log, so use this only for transactions that seem to be read-only.
 */
final class ReadOnlyCommit {

    private static final String SAVEPOINT = "concordat_reader";

    /** The cast to a number fails for the text, but succeeds for null, which means that no id is assigned. */
    private static final String SQL = "savepoint " + SAVEPOINT
            + "; select ('no reader, but transaction ' || pg_catalog.pg_current_xact_id_if_assigned()::text)::int;"
            + " commit";

    private static final String RESTORE_SAVEPOINT =
            "rollback to savepoint " + SAVEPOINT + "; release savepoint " + SAVEPOINT;
    private static final String INVALID_TEXT = "22P02";

    private ReadOnlyCommit() {}

    /** Returns true if the transaction was committed. Otherwise it has written, and remains open and unchanged. */
    static boolean commit(Connection connection, DriverView driver) throws SQLException {
        try {
            Sql.execute(connection, SQL);
            return true;
        } catch (SQLException e) {
            if (!INVALID_TEXT.equals(e.getSQLState())) {
                throw e;
            }
        }
        // A driver that sets its own savepoints has already rolled back to one.
        if (driver.state() == DriverView.State.FAILED) {
            Sql.execute(connection, RESTORE_SAVEPOINT);
        }
        return false;
    }
}
