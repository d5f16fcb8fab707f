package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.jdbc.fence.FenceTable;

/**
 * The batch that prepares a branch. In a failed transaction PREPARE TRANSACTION alone rolls back without an error, and
 * the branch would vote yes with nothing prepared; the statements before it in the batch fail there, and the server
 * skips the rest. The fence row makes the branch's key unique, and its visibility the proof of the commit.
 */
final class GuardedPrepare {

    private GuardedPrepare() {}

    /**
     * One batch, one round trip. The bound of waiting comes first, as a deferred constraint may wait for whoever is deleting
     * the row that it refers to. Deferred constraints and triggers are to run as whom the application made itself; then the
     * role is put back, as a prepared transaction belongs to the one who prepares it.
     *
     * @param bound the statement that {@link #bound} or {@link #boundUnlessSet} makes
     */
    static String sql(Gid gid, String bound, FenceTable fence, String role) {
        return bound + "; set constraints all immediate; " + role + fence.insertWork(gid.owner(), gid.key())
                + "; prepare transaction '" + gid.format() + "'";
    }

    /** Bounds waiting for locks until the end of the transaction, as PostgreSQL writes a duration. */
    static String bound(String lockTimeout) {
        return "set local lock_timeout = '" + lockTimeout + "'";
    }

    /** The same where the application may have set a bound for this transaction: only the server knows whether it has. */
    static String boundUnlessSet(String lockTimeout) {
        return "select pg_catalog.set_config('lock_timeout', '" + lockTimeout + "', true)"
                + " where pg_catalog.current_setting('lock_timeout') = '0'";
    }
}
