package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.ReadOnlySession;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** The guard by {@code default_transaction_read_only}, which also covers COPY and EXPLAIN ANALYZE. */
final class PostgresReadOnlySession implements ReadOnlySession {

    private static final String SETTING = "default_transaction_read_only";
    private static final String READ_ONLY = "set transaction read only";

    private final Connection connection;
    private final PostgresDriver driver;
    private boolean enabled;
    private int guardedStatements;

    PostgresReadOnlySession(Connection connection, PostgresDriver driver) {
        this.connection = connection;
        this.driver = driver;
    }

    @Override
    public boolean isEnabled() {
        return enabled;
    }

    @Override
    public void enable() throws SQLException {
        boolean reported = driver.setting(SETTING) != null;
        boolean alreadyOn = "on".equals(driver.setting(SETTING));
        if (alreadyOn || (enabled && !reported)) {
            return;
        }
        Sql.execute(connection, "set " + SETTING + " = on");
        enabled = true;
    }

    @Override
    public void enableForTransaction() throws SQLException {
        Sql.execute(connection, READ_ONLY);
    }

    @Override
    public boolean wasDisabledExternally() {
        return enabled && "off".equals(driver.setting(SETTING));
    }

    @Override
    public void disable() throws SQLException {
        if (enabled) {
            enabled = false;
            Sql.execute(connection, "set " + SETTING + " = off");
        }
    }

    @Override
    public void disableInPreviousSession() throws SQLException {
        Connection previous = enabled ? driver.physical() : null;
        enabled = false;
        if (previous != null && driver.state() == DriverView.State.IDLE) {
            try (Statement statement = previous.createStatement()) {
                BorrowedConnection.cleanUp(
                        previous,
                        () -> BorrowedConnection.inAutoCommit(
                                previous, () -> statement.execute("set " + SETTING + " = off")));
            }
        }
    }

    /** A transaction adds one round trip to each query, and the setting two to all. Versions that miss writes need both. */
    @Override
    public boolean prefersStatementGuard() {
        return !enabled
                && driver.state() == DriverView.State.IDLE
                && !"on".equals(driver.setting(SETTING))
                && (guardedStatements < 2 || missesWrites());
    }

    /** PostgreSQL 14 and 15 let a read-only transaction write large objects, which only its transaction id reveals. */
    @Override
    public boolean missesWrites() {
        String version = String.valueOf(driver.setting("server_version"));
        return version.startsWith("14") || version.startsWith("15");
    }

    /** The driver sends its BEGIN READ ONLY with the statement, unless it has the option {@code readOnlyMode=ignore}. */
    @Override
    public StatementGuard beginStatement() throws SQLException {
        Connection physical = driver.physical();
        if (physical == null) {
            throw new SQLException("The connection is closed", "08003");
        }
        guardedStatements++;
        BorrowedConnection borrowed = new BorrowedConnection(physical);
        try {
            borrowed.setAutoCommit(false);
            if (!physical.isReadOnly()) {
                borrowed.setReadOnly(true);
            }
            if (!Pgjdbc.beginsReadOnly(physical)) {
                Sql.execute(physical, READ_ONLY);
            }
        } catch (SQLException | RuntimeException e) {
            borrowed.restore();
            throw e;
        }
        Sql.Action stopRepeating = Pgjdbc.repeatOutdatedQueries(physical);
        return () -> {
            try {
                stopRepeating.run();
                if (driver.state() == DriverView.State.OPEN) {
                    commitIfOnlyRead(physical);
                }
            } finally {
                borrowed.restore();
            }
        };
    }

    private void commitIfOnlyRead(Connection physical) throws SQLException {
        if (!missesWrites()) {
            physical.commit();
        } else if (!ReadOnlyCommit.commit(physical, driver)) {
            throw new SQLException(
                    "The statement has written in a read-only transaction", SqlStates.READ_ONLY_TRANSACTION);
        }
    }
}
