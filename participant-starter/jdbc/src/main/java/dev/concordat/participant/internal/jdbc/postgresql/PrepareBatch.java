package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.transaction.branch.Gid;

/**
 * Builds the SQL batch that prepares a branch. In a failed transaction, PREPARE TRANSACTION alone rolls back without an
 * error, and the branch would vote yes with nothing prepared. In the batch, the preceding statements fail instead, and
 * the server skips the rest. The fence row makes the branch's key unique, and its visibility proves the commit.
 */
final class PrepareBatch {

    private PrepareBatch() {}

    /**
     * Returns the batch, which takes one round trip. The lock timeout comes first, because a deferred constraint may
     * wait for a transaction that is deleting the referenced row. Deferred constraints and triggers run under the role
     * that the application set. The role is reset after that, because a prepared transaction belongs to the role that
     * prepares it.
     *
     * @param lockTimeoutSql the statement returned by {@link #setLockTimeout} or {@link #setLockTimeoutIfUnset}
     */
    static String sql(Gid gid, String lockTimeoutSql, FenceTable fence, String roleResetSql) {
        return preamble(lockTimeoutSql, roleResetSql, fence.insertWork(gid.owner(), gid.key()))
                + "; prepare transaction '" + gid.format() + "'";
    }

    /** Returns the statements that precede PREPARE TRANSACTION, or the COMMIT of a one-phase commit. */
    static String preamble(String lockTimeoutSql, String roleResetSql, String fenceInsert) {
        return lockTimeoutSql + "; set constraints all immediate; " + roleResetSql + fenceInsert;
    }

    /** Returns SQL that sets the lock timeout, a duration in PostgreSQL's format, for the rest of the transaction. */
    static String setLockTimeout(String lockTimeout) {
        return "set local lock_timeout = '" + lockTimeout + "'";
    }

    /** Like {@link #setLockTimeout}, but keeps a timeout that the application may have set, which only the server can detect. */
    static String setLockTimeoutIfUnset(String lockTimeout) {
        return "select pg_catalog.set_config('lock_timeout', '" + lockTimeout + "', true)"
                + " where pg_catalog.current_setting('lock_timeout') = '0'";
    }
}
