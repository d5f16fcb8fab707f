package dev.concordat.participant.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Makes the server reject writes by statements outside a local transaction, including writes through functions, COPY or
 * EXPLAIN. It uses a session setting, which also covers statements on the unwrapped driver connection.
 */
final class ReadOnlySession {

    private static final String SETTING = "default_transaction_read_only";

    private final Connection connection;
    private final DriverView driver;
    private boolean ours;

    ReadOnlySession(Connection connection, DriverView driver) {
        this.connection = connection;
        this.driver = driver;
    }

    boolean isOn() {
        return ours;
    }

    /** Makes the session read-only. Takes one round trip the first time and none afterwards. */
    void on() throws SQLException {
        boolean known = driver.setting(SETTING) != null;
        boolean set = "on".equals(driver.setting(SETTING));
        if (set || (ours && !known)) {
            return;
        }
        execute("set " + SETTING + " = on");
        ours = true;
    }

    /** Makes only the new transaction read-only, in one round trip. It must not have executed any statement yet. */
    void onForThisTransaction() throws SQLException {
        execute("set transaction read only");
    }

    /** Whether the server reports that read-only mode has since been switched off. */
    boolean wasSwitchedOff() {
        return ours && "off".equals(driver.setting(SETTING));
    }

    /** Ends read-only mode. Takes one round trip if it was on. */
    void off() throws SQLException {
        if (ours) {
            ours = false;
            execute("set " + SETTING + " = off");
        }
    }

    /** As {@link #off}, after a driver wrapper has switched to another session. The setting belongs to the old one. */
    void offInFormerSession() throws SQLException {
        Connection former = ours ? driver.physical() : null;
        ours = false;
        if (former != null && driver.state() == DriverView.State.IDLE) {
            boolean autoCommit = former.getAutoCommit();
            former.setAutoCommit(true);
            try (Statement statement = former.createStatement()) {
                statement.execute("set " + SETTING + " = off");
            } finally {
                former.setAutoCommit(autoCommit);
            }
        }
    }

    /** As {@link #off}, but aborts the connection on failure, because it must not return to its pool. */
    void offOrAbort() throws SQLException {
        try {
            if (ours && !connection.isClosed()) {
                off();
            }
        } catch (SQLException e) {
            connection.abort(Runnable::run);
            throw e;
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
