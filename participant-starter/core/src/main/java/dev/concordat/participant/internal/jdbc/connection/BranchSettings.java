package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.protocol.PrepareMode;
import java.time.Duration;

/**
 * Settings that control how local transactions become branches.
 *
 * @param owner cluster and participant
 * @param lockTimeout maximum lock wait inside a branch, unless the session sets its own; zero means no limit
 * @param allowAutoCommitWrites whether writes outside a local transaction are allowed, although they commit immediately
 * @param prepare when local transactions are prepared, unless the initiator requests a conversation
 * @param waits receives the lock waits of branches, for deadlock detection
 * @param paddedXaNames whether branches in MySQL and MariaDB get padded names
 * @param abortsOnIgnoredRollback whether a branch is refused if the server has ignored a stored procedure's ROLLBACK
 */
public record BranchSettings(
        Gid.Owner owner,
        Duration lockTimeout,
        boolean allowAutoCommitWrites,
        PrepareMode prepare,
        WaitReporter waits,
        boolean paddedXaNames,
        boolean abortsOnIgnoredRollback) {

    /** Creates settings that only log an ignored ROLLBACK. */
    public BranchSettings(
            Gid.Owner owner,
            Duration lockTimeout,
            boolean allowAutoCommitWrites,
            PrepareMode prepare,
            WaitReporter waits,
            boolean paddedXaNames) {
        this(owner, lockTimeout, allowAutoCommitWrites, prepare, waits, paddedXaNames, false);
    }
}
