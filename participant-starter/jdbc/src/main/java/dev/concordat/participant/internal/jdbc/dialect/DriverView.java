package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;

/** One database session, as far as its driver knows it. Only methods that take a connection may query the server. */
public interface DriverView {

    /** The session's transaction status, as last reported by the server. */
    enum State {
        IDLE,
        OPEN,
        FAILED,
        UNKNOWN
    }

    State state();

    /** Returns the rules for this session's SQL. */
    SqlRules rules();

    SessionVariables variables();

    /**
     * Whether {@code connection} still uses this session. A driver wrapper may switch its physical connection, for
     * example for read/write splitting. A closed connection counts as unchanged: its next use fails anyway.
     */
    boolean isSessionOf(Connection connection);

    /** Whether the statement executes in this session; true if that cannot be determined. */
    boolean isSessionOf(Statement statement);

    /** Whether a statement keeps running in the database that was current when it was created. */
    default boolean bindsStatementsToDatabase() {
        return false;
    }

    /** Returns the server's id of this session, which has that metadata. */
    default long sessionId(ConnectionMetadata session) {
        return session.backend();
    }

    /** Rolls back this session directly, whichever session its wrapper uses now. */
    void rollBack() throws SQLException;

    /** Returns what closes this session's socket while another thread waits for a response; empty if the driver cannot. */
    default Optional<Sql.Action> socketCloser() {
        return Optional.empty();
    }

    /** Whether the application has declared the connection read-only. Sends nothing. */
    boolean isReadOnly(Connection connection) throws SQLException;

    /** Whether the server confirms that the open transaction has written; false if the product cannot report that. */
    boolean hasWritten(Connection connection) throws SQLException;

    /** Queries the session's defaults. Leaves no transaction open that was not open before. */
    SessionDefaults defaults(Connection connection) throws SQLException;

    /** Queries the session's profile. Leaves no transaction open that was not open before. */
    SessionProfile profile(Connection connection) throws SQLException;

    /**
     * Like {@link #profile}, for a connection whose transaction is about to be held. Where that needs no further round trip, it
     * also begins the transaction with the mark of {@link OpenBranch#beginHeld}.
     */
    default SessionProfile profileBeforeHolding(
            Connection connection, TransactionId transaction, String mark, Duration timeLeft) throws SQLException {
        return profile(connection);
    }

    /**
     * Returns SQL that restores the session's present choice of schemas; empty if JDBC's setters can. Leaves no transaction
     * open that was not open before.
     */
    default Optional<String> schemaResetSql(Connection connection) throws SQLException {
        return Optional.empty();
    }

    /** Returns a new guard against writes in this session. */
    ReadOnlySession readOnlySession(Connection connection);

    /** Whether this error is the refusal of a write in read-only mode. */
    default boolean isReadOnlyViolation(SQLException e) {
        return SqlStates.READ_ONLY_TRANSACTION.equals(e.getSQLState());
    }

    /** Whether a branch must begin before anything opens its local transaction, including a savepoint or a catalog query. */
    default boolean beginsExplicitly() {
        return false;
    }

    /** Undoes session settings that earlier branches left behind, before work outside any global transaction. */
    default void resetBranchSettings(Connection connection) throws SQLException {}
}
