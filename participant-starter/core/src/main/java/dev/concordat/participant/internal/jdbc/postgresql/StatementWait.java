package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.AbortCause;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.protocol.AbortReason;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the running statement of an active branch. The branch's thread records the start and end of each statement
 * with a few memory writes. {@link BranchWatch} reads them from its own thread and cancels a statement whose lock wait
 * is futile or too long. Thread-safe.
 */
final class StatementWait {

    private static final String DEADLOCK_DETECTED = "40P01";

    private final BranchKey key;
    private final int backend;
    private final Duration bound;
    private final long opened = System.nanoTime();
    private volatile boolean ownBound;
    private volatile boolean passedBy;
    private @Nullable Statement running;
    private long since = System.nanoTime();
    private @Nullable Cut cut;

    /** The reason why a statement was canceled. */
    sealed interface Cut {

        /** The statement waited for a lock of a prepared branch of the same transaction. */
        record OwnBranch(BranchKey holder, String what) implements Cut {
            @Override
            public String toString() {
                return "it waits for " + what + ", held by branch " + holder.branch() + " of the same transaction";
            }
        }

        /** The coordinators chose the transaction as the victim of a deadlock. */
        record Deadlock(String cycle) implements Cut {
            @Override
            public String toString() {
                return "deadlock: " + cycle;
            }
        }

        /** The statement exceeded the lock timeout while waiting for another transaction. */
        record TooLong(
                Duration bound, String what, @Nullable String holder) implements Cut {
            @Override
            public String toString() {
                return "it has waited longer than " + bound.toMillis() + " ms for " + what
                        + (holder == null ? "" : ", held by the prepared transaction " + holder);
            }
        }
    }

    /** {@code bound} is the lock timeout; zero means no limit. */
    StatementWait(BranchKey key, int backend, Duration bound) {
        this.key = key;
        this.backend = backend;
        this.bound = bound;
    }

    BranchKey key() {
        return key;
    }

    int backend() {
        return backend;
    }

    /** Records that the application has set its own lock timeout, which the server enforces. */
    void boundByTheApplication() {
        ownBound = true;
    }

    /** Returns the lock timeout to enforce; zero means no limit. */
    Duration bound() {
        return ownBound ? Duration.ZERO : bound;
    }

    void passedBy() {
        passedBy = true;
    }

    synchronized void begins(Statement statement) {
        running = statement;
        since = System.nanoTime();
        cut = null;
    }

    synchronized void ends() {
        running = null;
        since = System.nanoTime();
    }

    /** Whether a statement may have been waiting for at least this long. */
    synchronized boolean isSlow(Duration least) {
        return backend != 0 && (running != null || passedBy) && System.nanoTime() - since >= least.toNanos();
    }

    /** Whether the branch has been open for at least this long, in a known server process. */
    boolean isOlderThan(Duration least) {
        return backend != 0 && System.nanoTime() - opened >= least.toNanos();
    }

    /** Returns a value that changes whenever a statement begins or ends. */
    synchronized long stamp() {
        return since;
    }

    /**
     * Cancels the running statement, unless a statement has begun or ended since {@code stamp}.
     *
     * @return false if no statement is known, so the caller must cancel it through the server
     */
    boolean cut(Cut why, long stamp) throws SQLException {
        Statement statement;
        synchronized (this) {
            if (since != stamp) {
                return true;
            }
            cut = why;
            statement = running;
        }
        if (statement == null) {
            return false;
        }
        statement.cancel();
        return true;
    }

    /** Returns the exception to throw for a failed statement. */
    synchronized Exception explains(SQLException e) {
        Cut why = cut;
        if (why == null || !PostgresStates.QUERY_CANCELED.equals(e.getSQLState())) {
            return e;
        }
        if (why instanceof Cut.Deadlock deadlock) {
            // The whole transaction must end, even if the application catches the exception.
            BranchScope.current().ifPresent(scope -> scope.branches()
                    .setFatal(new AbortCause(AbortReason.DEADLOCK.wireName(), deadlock.cycle())));
            return new SQLException(
                    "Transaction " + key.transaction() + " was aborted to break a deadlock: " + deadlock.cycle(),
                    DEADLOCK_DETECTED,
                    e);
        }
        if (why instanceof Cut.TooLong late) {
            return new SQLException(
                    "Branch " + key.branch() + " of transaction " + key.transaction() + " has waited longer than "
                            + late.bound().toMillis() + " ms for " + late.what()
                            + (late.holder() == null ? "" : ", held by the prepared transaction " + late.holder())
                            + " (concordat.participant.lock-timeout)",
                    PostgresStates.LOCK_NOT_AVAILABLE,
                    e);
        }
        Cut.OwnBranch own = (Cut.OwnBranch) why;
        return new BranchRefusedException(
                key.transaction(),
                "branch " + key.branch() + " waits for " + own.what() + ", which branch "
                        + own.holder().branch()
                        + " of the same transaction has prepared and will hold until the outcome, so it"
                        + " would wait forever. Do both in one local transaction (@Transactional on the"
                        + " method that does both, or one call instead of two), or begin the global"
                        + " transaction with prepare = ON_REQUEST (concordat.prepare=on-request), so"
                        + " that later calls continue in the same local transaction",
                e);
    }
}
