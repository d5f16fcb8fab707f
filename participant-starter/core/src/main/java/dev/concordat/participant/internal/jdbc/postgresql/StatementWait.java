package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the running statement of an active branch. The branch's thread records the start and end of each statement
 * with a few memory writes. {@link LockWaitWatchdog} reads them from its own thread and cancels a statement whose lock wait
 * is futile or too long. Thread-safe.
 */
final class StatementWait {

    private static final String DEADLOCK_DETECTED = "40P01";

    private final BranchKey key;
    private final int backend;
    private final Duration lockTimeout;
    private final long openedAt = System.nanoTime();
    private volatile boolean applicationTimeout;
    private volatile boolean unwrapped;
    private volatile boolean reported;
    private @Nullable Statement running;
    private long changedAt = System.nanoTime();
    private @Nullable CancelReason cancelReason;

    /** The reason why a statement was canceled. */
    sealed interface CancelReason {

        /** The statement waited for a lock of a prepared branch of the same transaction. */
        record OwnBranch(BranchKey holder, String lockDescription) implements CancelReason {
            @Override
            public String toString() {
                return "it waits for " + lockDescription + ", held by branch " + holder.branch()
                        + " of the same transaction";
            }
        }

        /** The coordinators chose the transaction as the victim of a deadlock. */
        record Deadlock(String cycle) implements CancelReason {
            @Override
            public String toString() {
                return "deadlock: " + cycle;
            }
        }

        /** The statement exceeded the lock timeout while waiting for another transaction. */
        record TimedOut(
                Duration lockTimeout,
                String lockDescription,
                @Nullable String holder) implements CancelReason {
            @Override
            public String toString() {
                return "it has waited longer than " + lockTimeout.toMillis() + " ms for " + lockDescription
                        + (holder == null ? "" : ", held by the prepared transaction " + holder);
            }
        }
    }

    /** {@code lockTimeout} is the lock timeout; zero means no limit. */
    StatementWait(BranchKey key, int backend, Duration lockTimeout) {
        this.key = key;
        this.backend = backend;
        this.lockTimeout = lockTimeout;
    }

    BranchKey key() {
        return key;
    }

    int backend() {
        return backend;
    }

    /** Records that the application has set its own lock timeout, which the server enforces. */
    void markApplicationTimeout() {
        applicationTimeout = true;
    }

    /** Returns the lock timeout to enforce; zero means no limit. */
    Duration lockTimeout() {
        return applicationTimeout ? Duration.ZERO : lockTimeout;
    }

    void onUnwrap() {
        unwrapped = true;
    }

    synchronized void beforeStatement(Statement statement) {
        running = statement;
        changedAt = System.nanoTime();
        cancelReason = null;
    }

    synchronized void afterStatement() {
        running = null;
        changedAt = System.nanoTime();
    }

    /** Whether a statement may have been waiting for at least this long. */
    synchronized boolean isSlow(Duration threshold) {
        return backend != 0 && (running != null || unwrapped) && System.nanoTime() - changedAt >= threshold.toNanos();
    }

    /** Whether the branch has been open for at least this long, in a known server process. */
    boolean isOlderThan(Duration threshold) {
        return backend != 0 && System.nanoTime() - openedAt >= threshold.toNanos();
    }

    /** Returns a value that changes whenever a statement begins or ends. */
    synchronized long stamp() {
        return changedAt;
    }

    /**
     * Cancels the running statement, unless a statement has begun or ended since {@code stamp}.
     *
     * @return false if no statement is known, so the caller must cancel it through the server
     */
    boolean cancel(CancelReason reason, long stamp) throws SQLException {
        Statement statement;
        synchronized (this) {
            if (changedAt != stamp) {
                return true;
            }
            cancelReason = reason;
            statement = running;
        }
        if (statement == null) {
            return false;
        }
        statement.cancel();
        return true;
    }

    /** Returns the exception to throw for a failed statement. */
    synchronized Exception translateFailure(SQLException e) {
        CancelReason reason = cancelReason;
        if (reason == null || !PostgresStates.QUERY_CANCELED.equals(e.getSQLState())) {
            return e;
        }
        if (reason instanceof CancelReason.Deadlock deadlock) {
            // The whole transaction must end, even if the application catches the exception.
            BranchScope.current().ifPresent(scope -> scope.branches()
                    .setGlobalRollbackOnly(new AbortCause(AbortCode.DEADLOCK, deadlock.cycle())));
            return new SQLException(
                    "Transaction " + key.transaction() + " was aborted to break a deadlock: " + deadlock.cycle(),
                    DEADLOCK_DETECTED,
                    e);
        }
        if (reason instanceof CancelReason.TimedOut timedOut) {
            return new SQLException(
                    "Branch " + key.branch() + " of transaction " + key.transaction() + " has waited longer than "
                            + timedOut.lockTimeout().toMillis() + " ms for " + timedOut.lockDescription()
                            + (timedOut.holder() == null
                                    ? ""
                                    : ", held by the prepared transaction " + timedOut.holder())
                            + " (concordat.participant.lock-timeout)",
                    PostgresStates.LOCK_NOT_AVAILABLE,
                    e);
        }
        CancelReason.OwnBranch ownBranch = (CancelReason.OwnBranch) reason;
        if (ownBranch.holder().equals(key)) {
            return Guards.refuse(
                    key.transaction(),
                    "an earlier execution of this call has already prepared branch " + key.branch()
                            + ". Let interceptors and proxies retry only errors",
                    e);
        }
        return Guards.refuse(
                key.transaction(),
                "branch " + key.branch() + " waits for " + ownBranch.lockDescription() + ", which branch "
                        + ownBranch.holder().branch()
                        + " of the same transaction has prepared and will hold until the outcome, so it"
                        + " would wait forever. Do both in one local transaction (@Transactional on the"
                        + " method that does both, or one call instead of two), or begin the global"
                        + " transaction with prepare = ON_REQUEST (concordat.prepare=on-request), so"
                        + " that later calls continue in the same local transaction",
                e);
    }

    /** Records that a lock wait is about to be reported to the coordinators. */
    void markReported() {
        reported = true;
    }

    boolean wasReported() {
        return reported;
    }
}
