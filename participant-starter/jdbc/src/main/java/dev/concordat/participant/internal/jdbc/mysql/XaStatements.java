package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.protocol.internal.XaName;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends the XA statements of one branch. A failed statement does not fail the transaction, so each must have succeeded
 * before the next one runs. A JDBC batch does not ensure that. A {@link StatementSequence} does, and so does a compound
 * statement, which only MariaDB runs outside stored programs.
 */
final class XaStatements {

    /** A rollback to a savepoint warns if the transaction has written a non-transactional table at any time. */
    private static final String SAVEPOINT = "savepoint concordat_engines";

    private static final String ROLLBACK_TO_SAVEPOINT = "rollback to " + SAVEPOINT;
    private static final List<String> MARIADB_ENGINE_CHECK = List.of(
            "declare exit handler for " + MySqlErrors.INCOMPLETE_ROLLBACK + " signal sqlstate '45000'",
            SAVEPOINT,
            ROLLBACK_TO_SAVEPOINT);

    private static final List<String> MYSQL_ENGINE_CHECK =
            List.of(SAVEPOINT, ROLLBACK_TO_SAVEPOINT, StatementSequence.FAIL_ON_WARNING);

    private final boolean mariaDb;
    private final String xid;
    private final List<String> afterStart = new ArrayList<>();
    private final List<String> afterEnd;

    /** {@code afterEnd} is sent with the statement that ends the transaction, and must be empty on MySQL. */
    XaStatements(boolean mariaDb, XaName xid, List<String> afterEnd) {
        this.afterEnd = new ArrayList<>(afterEnd);
        this.mariaDb = mariaDb;
        this.xid = xid.sql();
    }

    /** Makes a server that can do so end the transaction after this idle time. Call it before {@link #start}. */
    void limitIdleTime(Duration limit) {
        if (mariaDb) {
            afterStart.add(IdleTimeouts.set(limit.toSeconds()));
            afterEnd.add(IdleTimeouts.reset(limit.toSeconds()));
        }
    }

    /** Starts the transaction after the given SET statements, and runs the writes to the fence table in it. */
    void start(Connection connection, List<String> settings, List<String> writes) throws SQLException {
        List<String> statements = new ArrayList<>(settings);
        statements.add("xa start " + xid);
        if (mariaDb) {
            statements.addAll(afterStart);
            statements.addAll(writes);
            MySqlDatabase.execute(connection, statements.size() == 1 ? statements.get(0) : compound(statements));
            return;
        }
        try (Statement statement = MySqlDatabase.createStatement(connection)) {
            for (String sql : statements) {
                statement.execute(sql);
            }
            for (String write : writes) {
                statement.executeUpdate(write);
            }
        }
    }

    /**
     * Returns the command that prepares the transaction and detaches it from the session. MariaDB detaches only in the
     * mode for replaying a binary log. Without it the connection would have to be closed, and a commit that races with
     * the disconnect can report success and commit nothing.
     */
    String prepareCommand() {
        return (mariaDb ? "set statement pseudo_slave_mode = 1 for " : "") + "xa prepare " + xid;
    }

    String onePhaseCommand() {
        return "xa commit " + xid + " one phase";
    }

    /**
     * Runs the writes to the fence table, and then the command that prepares or commits the transaction.
     *
     * @param checkEngines whether to fail after a write to a non-transactional table
     */
    void end(Connection connection, List<String> writes, boolean checkEngines, String command) throws SQLException {
        List<String> statements = new ArrayList<>();
        if (checkEngines) {
            statements.addAll(mariaDb ? MARIADB_ENGINE_CHECK : MYSQL_ENGINE_CHECK);
        }
        statements.addAll(writes);
        statements.add("xa end " + xid);
        statements.add(command);
        statements.addAll(afterEnd);
        if (mariaDb) {
            MySqlDatabase.execute(connection, compound(statements));
            return;
        }
        try {
            StatementSequence.send(connection, statements);
        } catch (SQLException e) {
            throw MySqlErrors.of(e) == MySqlErrors.OUT_OF_RANGE
                    ? new SQLException("A non-transactional table was written", "45000", MySqlErrors.SIGNAL)
                    : e;
        }
    }

    /** Rolls back the transaction that this session has started and not prepared. */
    void rollBack(Connection connection) throws SQLException {
        try {
            MySqlDatabase.execute(connection, "xa end " + xid);
        } catch (SQLException e) {
            // After a deadlock or an earlier XA END, only XA ROLLBACK is accepted.
            if (MySqlErrors.of(e) != MySqlErrors.XA_WRONG_STATE && !MySqlErrors.hasRolledBack(e)) {
                throw e;
            }
        }
        List<String> statements = new ArrayList<>(List.of("xa rollback " + xid));
        statements.addAll(afterEnd);
        MySqlDatabase.execute(connection, afterEnd.isEmpty() ? statements.get(0) : compound(statements));
    }

    private static String compound(List<String> statements) {
        return "begin not atomic " + String.join("; ", statements) + "; end";
    }
}
