package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.jdbc.branch.LocalBranch;
import dev.concordat.participant.internal.jdbc.dialect.SqlTraits;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeLocks;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs, once a day per call site, a lock that is taken too late or released too early to protect its rows. Thread-safe. */
final class LockWarnings {

    private static final Logger LOG = LoggerFactory.getLogger(LockWarnings.class);
    private static final CallSites SITES = new CallSites(List.of());

    private final WarnOnce warned = new WarnOnce();

    /** Called for each statement of a global transaction, also between the branches of early prepare. */
    void checkRelease(BranchScope scope, SqlTraits statement) {
        // After a rollback there is no write to protect.
        if (!statement.releasesSessionLock() || scope.branches().hasFailed()) {
            return;
        }
        String site = SITES.find();
        if (warned.tryAcquire("release " + site)) {
            LOG.warn(
                    "A session-level lock is released before the global commit, so its next holder can read rows"
                            + " without this transaction's writes, and lose an update. Release it in an AFTER_COMPLETION"
                            + " listener, use the locks of @GlobalTransactional, or read with SELECT ... FOR UPDATE,"
                            + " transaction={}, at={}",
                    scope.transaction(),
                    site);
        }
    }

    void checkSnapshot(LocalBranch branch, SqlTraits statement, Connection connection) throws SQLException {
        if (!branch.transaction()
                .snapshot()
                .precedesLock(statement, ScopeLocks.acquiredIn(branch.scope()), () -> branch.isolation(connection))) {
            return;
        }
        String site = SITES.find();
        if (warned.tryAcquire(site)) {
            LOG.warn(
                    "A query at REPEATABLE READ uses a snapshot that is older than its lock, so it can miss the writes"
                            + " of the lock's previous holder. The snapshot may come from an earlier call. Acquire all"
                            + " locks before the first query in this database, read with SELECT ... FOR UPDATE, or use"
                            + " READ COMMITTED, transaction={}, at={}",
                    branch.key().transaction(),
                    site);
        }
    }
}
