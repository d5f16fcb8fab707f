package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection.Work;
import dev.concordat.participant.internal.jdbc.dialect.SqlTraits;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares the snapshot of a branch with the distributed and session-level locks of its work. At {@code REPEATABLE READ}, a query misses what the
 * previous holder of a lock has committed, if the lock was acquired after the snapshot. Thread-safe.
 */
public final class BranchSnapshot {

    /** Null until the branch has a snapshot. */
    private @Nullable Set<String> earlierLocks;

    private boolean hasLaterSessionLock;
    private int isolation;

    /** Records a statement, and returns whether it is such a query. Only then may {@code level} be called, and only once. */
    public synchronized boolean precedesLock(SqlTraits statement, Set<String> locks, Work<Integer> level)
            throws SQLException {
        if (statement.takesSessionLock() && earlierLocks != null) {
            hasLaterSessionLock = true;
            return false;
        }
        if (!statement.takesSnapshot() || statement.releasesSessionLock()) {
            return false;
        }
        if (earlierLocks == null) {
            earlierLocks = Set.copyOf(locks);
        }
        if (!statement.likelyReadOnly() || (earlierLocks.containsAll(locks) && !hasLaterSessionLock)) {
            return false;
        }
        if (isolation == 0) {
            isolation = level.run();
        }
        return isolation == Connection.TRANSACTION_REPEATABLE_READ;
    }

    /** Accepts the snapshot for the session-level locks so far, so that later calls can query it. */
    public synchronized void forgetSessionLocks() {
        hasLaterSessionLock = false;
    }
}
