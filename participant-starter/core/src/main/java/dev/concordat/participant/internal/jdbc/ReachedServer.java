package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which server the connections of phase two reach. Evidence about a branch takes several queries, each on any pooled
 * connection, and holds only if all of them ran on one primary: a standby lists no prepared transactions. Thread-safe.
 */
final class ReachedServer {

    static final String NOT_ONE_PRIMARY = "the database is a standby, or has just restarted or failed over";

    private @Nullable DatabaseIdentity database;
    private long changes;

    /** Records a connection, before its use. */
    synchronized void reached(DatabaseIdentity now) {
        if (database != null && !database.equals(now)) {
            changes++;
        }
        database = now;
    }

    /** Records that a connection leads to a standby, before its use. */
    synchronized void reachedStandby() {
        changes++;
    }

    synchronized @Nullable DatabaseIdentity database() {
        return database;
    }

    /** A mark for {@link #isOnePrimarySince}. */
    synchronized long mark() {
        return changes;
    }

    synchronized boolean isOnePrimarySince(long mark) {
        return changes == mark;
    }
}
