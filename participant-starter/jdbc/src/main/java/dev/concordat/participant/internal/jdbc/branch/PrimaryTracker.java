package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which server the connections of phase two reach. Evidence about a branch takes several queries, each on any pooled
 * connection, and holds only if all of them ran on one primary: a standby lists no prepared transactions. Thread-safe.
 */
public final class PrimaryTracker {

    public static final String PRIMARY_CHANGED = "the database is a standby, or has just restarted or failed over";

    private @Nullable DatabaseIdentity database;
    private long changes;

    /** Records a connection, before its use. */
    public synchronized void onConnection(DatabaseIdentity current) {
        if (database != null && !database.equals(current)) {
            changes++;
        }
        database = current;
    }

    /** Records that a connection leads to a standby, before its use. */
    public synchronized void onStandbyConnection() {
        changes++;
    }

    synchronized @Nullable DatabaseIdentity database() {
        return database;
    }

    /** A mark for {@link #isSamePrimarySince}. */
    public synchronized long epoch() {
        return changes;
    }

    public synchronized boolean isSamePrimarySince(long epoch) {
        return changes == epoch;
    }
}
