package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.ReadOnlySession;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** The guard by {@code default_transaction_read_only}, which also covers COPY and EXPLAIN ANALYZE. */
final class PostgresReadOnlySession implements ReadOnlySession {

    private static final String SETTING = "default_transaction_read_only";

    private final Connection connection;
    private final PostgresDriver driver;
    private boolean enabled;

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
        Sql.execute(connection, "set transaction read only");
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

    /** PostgreSQL 14 and 15 let a read-only transaction write large objects, which only its transaction id reveals. */
    @Override
    public @Nullable WriteCheck beginWriteCheck() throws SQLException {
        String version = String.valueOf(driver.setting("server_version"));
        if (!(version.startsWith("14") || version.startsWith("15")) || driver.state() != DriverView.State.IDLE) {
            return null;
        }
        Sql.execute(connection, "begin");
        return () -> {
            try {
                if (driver.state() == DriverView.State.OPEN && !ReadOnlyCommit.commit(connection, driver)) {
                    throw new SQLException(
                            "The statement has written in a read-only transaction", SqlStates.READ_ONLY_TRANSACTION);
                }
            } finally {
                if (driver.state() != DriverView.State.IDLE) {
                    BorrowedConnection.cleanUp(connection, () -> Sql.execute(connection, "rollback"));
                }
            }
        };
    }
}
