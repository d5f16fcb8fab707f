package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.jdbc.branch.LocalBranch;
import dev.concordat.participant.internal.jdbc.dialect.SqlTraits;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.ScopeLocks;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs, once a day per call site, a query whose snapshot is older than a lock that should protect it. Thread-safe. */
final class LateLockWarning {

    private static final Logger LOG = LoggerFactory.getLogger(LateLockWarning.class);
    private static final CallSites SITES = new CallSites(List.of());

    private final WarnOnce warned = new WarnOnce();

    void beforeStatement(LocalBranch branch, SqlTraits statement, Connection connection) throws SQLException {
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
