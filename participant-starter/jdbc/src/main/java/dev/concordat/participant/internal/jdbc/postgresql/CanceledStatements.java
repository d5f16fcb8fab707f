package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.lockwait.StatementWait;
import dev.concordat.participant.internal.jdbc.lockwait.StatementWait.CancelReason;
import dev.concordat.participant.internal.transaction.guard.Guards;
import java.sql.SQLException;

/** Explains the failure of a statement that the watchdog has canceled. */
final class CanceledStatements {

    private static final String DEADLOCK_DETECTED = "40P01";

    private CanceledStatements() {}

    /** Returns the exception to throw for a failed statement. */
    static Exception translate(StatementWait wait, SQLException e) {
        BranchKey key = wait.key();
        CancelReason reason = wait.cancelReason();
        if (reason == null || !PostgresStates.QUERY_CANCELED.equals(e.getSQLState())) {
            return e;
        }
        if (reason instanceof CancelReason.Deadlock deadlock) {
            return new SQLException(deadlock.abort(key.transaction()), DEADLOCK_DETECTED, e);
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
                        + " transaction with prepare = ON_REQUEST, so"
                        + " that later calls continue in the same local transaction",
                e);
    }
}
