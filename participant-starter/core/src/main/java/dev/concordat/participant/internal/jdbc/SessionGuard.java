package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.jdbc.dialect.Connections;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.ReadOnlySession;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Follows the session behind one application connection, and makes it read-only where it must not write. */
final class SessionGuard {

    private final BranchEnlistment enlistment;
    private final BooleanSupplier inBranch;
    private Connection connection;
    private @Nullable DriverView driver;
    private @Nullable ReadOnlySession readOnly;

    SessionGuard(Connection connection, BranchEnlistment enlistment, BooleanSupplier inBranch) {
        this.connection = connection;
        this.enlistment = enlistment;
        this.inBranch = inBranch;
    }

    Connection connection() {
        return connection;
    }

    /** Continues with another connection, whose session is unknown. */
    void switchTo(Connection other) {
        connection = other;
        driver = null;
        readOnly = null;
    }

    /** Resolves the driver view on first use, so that a lazy connection is not fetched just to inspect it. */
    DriverView driver() throws SQLException {
        followSession();
        DriverView known = driver;
        if (known == null) {
            known = enlistment.driver(connection);
            driver = known;
        }
        return known;
    }

    /** Returns the driver view if the connection has been used. */
    @Nullable
    DriverView knownDriver() {
        return driver;
    }

    /** Drops the cached state of a session that a driver wrapper has left. A branch stays with its original session. */
    private void followSession() throws SQLException {
        if (!inBranch.getAsBoolean() && driver != null && !driver.isSessionOf(connection)) {
            ReadOnlySession former = readOnly;
            readOnly = null;
            driver = enlistment.driver(connection);
            if (former != null) {
                former.offInFormerSession();
            }
        }
    }

    boolean isOn() {
        return readOnly != null && readOnly.isOn();
    }

    boolean wasSwitchedOff() {
        return readOnly != null && readOnly.wasSwitchedOff();
    }

    /** Makes the session read-only. */
    void on() throws SQLException {
        followSession();
        if (readOnly == null) {
            readOnly = driver().readOnlySession(connection);
        }
        readOnly.on();
    }

    /** Makes a transaction that begins now read-only. A session setting would apply only to later ones. */
    void onForThisTransaction() throws SQLException {
        DriverView.State state = driver().state();
        if (state != DriverView.State.OPEN && state != DriverView.State.FAILED) {
            driver().readOnlySession(connection).onForThisTransaction();
        }
    }

    void off() throws SQLException {
        followSession();
        if (readOnly != null) {
            Connections.cleanUp(connection, readOnly::off);
        }
    }

    /** Forwards the application's call; {@code unwrapped} is whether statements may bypass the wrapper. */
    void setReadOnly(boolean on, boolean unwrapped) throws SQLException {
        if (readOnly != null && !unwrapped && connection.getAutoCommit()) {
            // A wrapper may return this session to a pool of its own now. The next statement sets the guard again.
            off();
        }
        connection.setReadOnly(on);
        if (readOnly != null) {
            readOnly.driverModeChanged();
        }
    }

    /** Resets read-only mode outside a transaction, because the pool's rollback would undo a setting made inside one. */
    void offBeforeThePool() throws SQLException {
        followSession();
        if (readOnly == null || connection.isClosed()) {
            return;
        }
        if (readOnly.isOn() && !connection.getAutoCommit()) {
            Connections.cleanUp(connection, () -> {
                connection.rollback();
                connection.setAutoCommit(true);
            });
        }
        off();
    }
}
