package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.Connections;
import dev.concordat.participant.internal.jdbc.dialect.ReadOnlySession;
import java.sql.Connection;
import java.sql.SQLException;

/** The guard by {@code SET SESSION TRANSACTION READ ONLY}, which also covers DDL and non-transactional tables. */
final class MySqlReadOnlySession implements ReadOnlySession {

    private static final String ON = "set session transaction read only";
    private static final String OFF = "set session transaction read write";

    private final Connection connection;
    private final MySqlDriverView driver;
    private boolean ours;

    MySqlReadOnlySession(Connection connection, MySqlDriverView driver) {
        this.connection = connection;
        this.driver = driver;
    }

    @Override
    public boolean isOn() {
        return ours;
    }

    @Override
    public void on() throws SQLException {
        if (!ours) {
            send(connection, ON);
            ours = true;
        }
    }

    @Override
    public void onForThisTransaction() throws SQLException {
        send(connection, "start transaction read only");
    }

    @Override
    public boolean wasSwitchedOff() {
        return false;
    }

    @Override
    public void off() throws SQLException {
        if (ours) {
            ours = false;
            send(connection, OFF);
        }
    }

    @Override
    public void offInFormerSession() throws SQLException {
        Connection former = ours ? driver.physical() : null;
        ours = false;
        if (former != null) {
            Connections.cleanUp(former, () -> send(former, OFF));
        }
    }

    @Override
    public void driverModeChanged() throws SQLException {
        if (ours) {
            send(connection, ON);
        }
    }

    private static void send(Connection connection, String sql) throws SQLException {
        MySqlDatabase.execute(connection, sql);
    }
}
