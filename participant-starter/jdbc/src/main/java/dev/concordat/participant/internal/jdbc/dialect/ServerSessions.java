package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

/** Limits, lists and ends the sessions of a server. Each method takes a connection in auto-commit mode. Thread-safe. */
public interface ServerSessions {

    /** What the server shows of a session. */
    enum Activity {
        /** It has ended, or has been idle for {@link Wait#SILENCE}. */
        GONE,
        /** The login may not see what it does. */
        HIDDEN,
        /** It executes a statement, or has just done so. */
        EXECUTING,
        /** It has prepared, and waits for a standby. Ending it makes nothing visible. */
        AWAITING_STANDBY,
        /** It commits, and probably waits for a standby or a backup. Ending it could publish a commit that no standby has. */
        COMMITTING,
        ROLLING_BACK
    }

    /**
     * The sessions of a server at one moment.
     *
     * @param showsAllUsers whether a session of another user would be listed too
     * @param renumbered whether a proxy gives the driver other ids than these
     */
    record Listing(Map<Long, Activity> sessions, Duration uptime, boolean showsAllUsers, boolean renumbered) {}

    /** Makes the server end each of this session's waits for a lock after that many seconds. */
    void limitLockWaits(Connection connection, int seconds) throws SQLException;

    Listing list(Connection connection) throws SQLException;

    /** Ends another session. Its open transaction may still commit or be prepared. */
    void end(Connection connection, long session) throws SQLException;
}
