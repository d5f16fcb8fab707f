package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

/**
 * The connection that the application acquired for a local transaction, which a held transaction may take over or
 * replace.
 */
public interface ApplicationConnection {

    /** Returns the current connection, or the lazy one that has replaced it. */
    BorrowedConnection borrowed();

    /** Returns the session state that the application has set. */
    SessionState session();

    /** Returns the variables that the application has set by SQL. */
    Map<String, String> variableValues();

    /** Returns where the connection's statements run. May query the server. */
    SessionProfile profile(TransactionId transaction) throws SQLException;

    /** Like {@link #profile}, for work that is about to begin a held transaction. May begin that with this mark already. */
    SessionProfile profileBeforeHolding(TransactionId transaction, String mark, Duration timeLeft) throws SQLException;

    /** Returns the isolation level that the application has asked for; zero if it accepts the default. */
    int requestedIsolation();

    /** Whether the work is one statement outside a local transaction. */
    boolean isSingleStatement();

    /** Whether the application has declared the local transaction read-only. */
    boolean isDeclaredReadOnly() throws SQLException;

    /** Gives up the connection to a held transaction. */
    void transferOwnership() throws SQLException;

    /**
     * Returns the connection to its pool, because an existing held transaction has its own.
     *
     * @throws SQLException if an unobserved write was made on it
     */
    void returnToPool() throws SQLException;
}
