package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.Connections;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.ReadOnlySession;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** The guard by {@code default_transaction_read_only}, which also covers COPY and EXPLAIN ANALYZE. */
final class PostgresReadOnlySession implements ReadOnlySession {

    private static final String SETTING = "default_transaction_read_only";

    private final Connection connection;
    private final PostgresDriver driver;
    private boolean ours;

    PostgresReadOnlySession(Connection connection, PostgresDriver driver) {
        this.connection = connection;
        this.driver = driver;
    }

    @Override
    public boolean isOn() {
        return ours;
    }

    @Override
    public void on() throws SQLException {
        boolean known = driver.setting(SETTING) != null;
        boolean set = "on".equals(driver.setting(SETTING));
        if (set || (ours && !known)) {
            return;
        }
        execute("set " + SETTING + " = on");
        ours = true;
    }

    @Override
    public void onForThisTransaction() throws SQLException {
        execute("set transaction read only");
    }

    @Override
    public boolean wasSwitchedOff() {
        return ours && "off".equals(driver.setting(SETTING));
    }

    @Override
    public void off() throws SQLException {
        if (ours) {
            ours = false;
            execute("set " + SETTING + " = off");
        }
    }

    @Override
    public void offInFormerSession() throws SQLException {
        Connection former = ours ? driver.physical() : null;
        ours = false;
        if (former != null && driver.state() == DriverView.State.IDLE) {
            boolean autoCommit = former.getAutoCommit();
            former.setAutoCommit(true);
            try (Statement statement = former.createStatement()) {
                Connections.cleanUp(former, () -> statement.execute("set " + SETTING + " = off"));
            } finally {
                former.setAutoCommit(autoCommit);
            }
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
