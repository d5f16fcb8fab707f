package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.ReadOnlySession;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;

/** The guard by {@code SET SESSION TRANSACTION READ ONLY}, which also covers DDL and non-transactional tables. */
final class MySqlReadOnlySession implements ReadOnlySession {

    private static final String ON = "set session transaction read only";
    private static final String OFF = "set session transaction read write";

    /** The versions of MariaDB before 11.1, which lack {@code transaction_read_only}. */
    private static final Pattern OLD_MARIADB = Pattern.compile("(5\\.5\\.5-)?(10|11\\.0)\\..*MariaDB.*");

    private final Connection connection;
    private final MySqlDriverView driver;
    private boolean enabled;
    private String reset = OFF;

    MySqlReadOnlySession(Connection connection, MySqlDriverView driver) {
        this.connection = connection;
        this.driver = driver;
    }

    @Override
    public boolean isEnabled() {
        return enabled;
    }

    @Override
    public void enable() throws SQLException {
        if (!enabled) {
            // The pool may have made the session read-only itself.
            String variable = OLD_MARIADB
                            .matcher(connection.getMetaData().getDatabaseProductVersion())
                            .matches()
                    ? "tx_read_only"
                    : "transaction_read_only";
            MySqlDatabase.execute(
                    connection, "set @concordat_read_only = @@session." + variable + ", session " + variable + " = 1");
            reset = "set session " + variable + " = @concordat_read_only";
            enabled = true;
        } else if (BranchScope.current().isPresent()) {
            // The server does not report that a stored function has switched the mode off.
            MySqlDatabase.execute(connection, ON);
        }
    }

    @Override
    public void enableForTransaction() throws SQLException {
        MySqlDatabase.execute(connection, "start transaction read only");
    }

    @Override
    public boolean wasDisabledExternally() {
        return false;
    }

    @Override
    public void disable() throws SQLException {
        if (enabled) {
            enabled = false;
            MySqlDatabase.execute(connection, reset);
        }
    }

    @Override
    public void disableInPreviousSession() throws SQLException {
        Connection previous = enabled ? driver.physical() : null;
        enabled = false;
        if (previous != null) {
            BorrowedConnection.cleanUp(previous, () -> MySqlDatabase.execute(previous, reset));
        }
    }

    @Override
    public void onDriverModeChanged() throws SQLException {
        if (enabled) {
            reset = OFF;
            MySqlDatabase.execute(connection, ON);
        }
    }
}
