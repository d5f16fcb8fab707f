package dev.concordat.participant.internal.jdbc.mysql;

import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps what the starter knows about each server session for as long as the driver has it. Thread-safe. */
final class Sessions {

    private final Map<Object, Session> sessions = new WeakHashMap<>();

    /** One server session. Its fields are written by the thread that has the connection. */
    static final class Session {
        private final long id;

        /** Whether a branch's XA transaction is active. */
        volatile boolean inBranch;

        /** The lock timeout that branches have set, in seconds; zero if the session has its original ones. */
        volatile long lockTimeout;

        /** How many statements had created or dropped a temporary table at the last check. */
        volatile long temporaryTableDdl;

        /** Whether a backslash escapes in literals, as the server last reported. */
        volatile boolean backslashEscapes = true;

        /** Whether phase two has found that the server is no replica. */
        volatile boolean onPrimary;

        /** Whether phase two can send its check of the server's role in one text with a statement. */
        volatile boolean acceptsSeveralStatements;

        volatile @Nullable Login login;

        private Session(long id) {
            this.id = id;
        }
    }

    /**
     * Where a session is logged in.
     *
     * @param server a hash of the server's host, port and data directory
     */
    record Login(long server, String schema, String user, boolean standby) {}

    /** Returns the current session of the connection; one that is not kept if the driver is unknown. */
    synchronized Session of(@Nullable PhysicalConnection physical) {
        if (physical == null) {
            return new Session(0);
        }
        Session session = sessions.get(physical.session());
        if (session == null || session.id != physical.id()) {
            session = new Session(physical.id());
            sessions.put(physical.session(), session);
        }
        return session;
    }
}
