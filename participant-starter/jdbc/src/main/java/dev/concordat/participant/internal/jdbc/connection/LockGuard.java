package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.branch.LocalBranch;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.SqlTraits;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LockTolerance;
import dev.concordat.participant.internal.transaction.context.ScopeLocks;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Rejects a statement whose lock was taken too late, or would be released too early, to protect its rows. */
final class LockGuard {

    private LockGuard() {}

    /** Called for each statement of a global transaction, also between the branches of early prepare. */
    static void checkRelease(
            BranchScope scope,
            @Nullable LocalBranch branch,
            SqlTraits statement,
            Connection connection,
            SessionLocks locks)
            throws SQLException {
        if (statement.releasesSessionLock()
                && !LockTolerance.EARLY_UNLOCK.isGrantedIn(scope)
                && !hasFailed(scope, branch)
                && mayHaveWritten(scope, branch, connection)) {
            // Otherwise a lock that was taken outside a branch would stay in the pool.
            locks.keepCurrentSession();
            throw Guards.refuse(
                    scope.transaction(),
                    "a session-level lock cannot be released between a write and the global commit, because its next holder"
                            + " would read the old rows. Release it in an AFTER_COMPLETION listener, or use the locks of"
                            + " @GlobalTransactional. If it does not protect the written rows, first call"
                            + " GlobalTransactionContext.tolerateEarlyUnlock()");
        }
    }

    /** Failed work leaves no write to protect, and its exception must not be replaced by one from a finally block. */
    private static boolean hasFailed(BranchScope scope, @Nullable LocalBranch branch) {
        return scope.branches().hasFailed()
                || (branch != null && branch.openBranch().failure().isPresent());
    }

    /** Another branch, such as a callee's, counts unless it has voted read-only. */
    private static boolean mayHaveWritten(BranchScope scope, @Nullable LocalBranch branch, Connection connection) {
        return scope.branches().branchesToAbort().stream()
                        .filter(other -> branch == null || !isIdOf(branch, other.branch()))
                        .anyMatch(other -> !Vote.READ_ONLY.wireName().equals(other.vote()))
                || (branch != null && branch.openBranch().uncommittedWork(connection) == OpenBranch.Work.WRITTEN);
    }

    private static boolean isIdOf(LocalBranch branch, String id) {
        return id.equals(branch.id().value()) || id.equals(branch.key().branch().value());
    }

    static void checkSnapshot(LocalBranch branch, SqlTraits statement, Connection connection) throws SQLException {
        BranchScope scope = branch.scope();
        if (!branch.transaction()
                .snapshot()
                .precedesLock(statement, ScopeLocks.acquiredIn(scope), () -> branch.isolation(connection))) {
            return;
        }
        if (!LockTolerance.OLDER_SNAPSHOT.isGrantedIn(scope)) {
            throw Guards.refuse(
                    scope.transaction(),
                    "a query at REPEATABLE READ has a snapshot that is older than its lock, so it would miss the previous"
                            + " holder's writes. Acquire all locks before the first query of the first call, read with"
                            + " SELECT ... FOR UPDATE, or use READ COMMITTED. If the caller held the lock before that query,"
                            + " or old rows do no harm, first call GlobalTransactionContext.tolerateOlderSnapshot()");
        }
        branch.transaction().snapshot().forgetSessionLocks();
    }
}
