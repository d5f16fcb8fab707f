package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.context.ScopePolicy;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.ReadOnlySession;
import java.sql.Connection;
import java.sql.SQLException;

/** The guard by {@code SET SESSION TRANSACTION READ ONLY}, which also covers DDL and non-transactional tables. */
final class MySqlReadOnlySession implements ReadOnlySession {

    private static final String ON = "set session transaction read only";
    private static final String OFF = "set session transaction read write";

    private final Connection connection;
    private final MySqlDriverView driver;
    private boolean enabled;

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
        // The server does not report that a stored function has switched the mode off.
        if (!enabled || ScopePolicy.isStrictScope()) {
            send(connection, ON);
            enabled = true;
        }
    }

    @Override
    public void enableForTransaction() throws SQLException {
        send(connection, "start transaction read only");
    }

    @Override
    public boolean wasDisabledExternally() {
        return false;
    }

    @Override
    public void disable() throws SQLException {
        if (enabled) {
            enabled = false;
            send(connection, OFF);
        }
    }

    @Override
    public void disableInPreviousSession() throws SQLException {
        Connection previous = enabled ? driver.physical() : null;
        enabled = false;
        if (previous != null) {
            BorrowedConnection.cleanUp(previous, () -> send(previous, OFF));
        }
    }

    @Override
    public void onDriverModeChanged() throws SQLException {
        if (enabled) {
            send(connection, ON);
        }
    }

    private static void send(Connection connection, String sql) throws SQLException {
        MySqlDatabase.execute(connection, sql);
    }
}
