package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.recovery.BlockingBranch;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.PhaseTwoPlan;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;

/**
 * The branches of one database: opens them, and lists and finishes the prepared ones. A prepared transaction is named
 * by the text of its {@link Gid}, which a dialect may map to the product's own form. Those of other participants are
 * never changed. Failures are {@link DataAccessException}s. Thread-safe.
 */
public interface BranchStore {

    /**
     * A prepared transaction.
     *
     * @param owner role that owns it
     * @param serviceRole role of this service
     * @param finishable whether this service's role can finish it
     * @param finishableAsMember whether this service's role can switch to the owner
     */
    record PreparedTransaction(
            String gid, String owner, String serviceRole, boolean finishable, boolean finishableAsMember) {
        public boolean isForeign() {
            return !finishable && !finishableAsMember;
        }

        /** Returns the role to switch to before finishing the transaction; null if no switch is needed. */
        public @Nullable String role() {
            return finishable || !finishableAsMember ? null : owner;
        }
    }

    /**
     * The result of a write in phase two.
     *
     * @param replicated whether it was this session's write and waited for any synchronous standbys
     */
    record WriteResult(PhaseTwoPlan.Effect effect, boolean replicated) {}

    /**
     * Makes later branches report their lock waits, in a product where that is optional, and logs what prevents it.
     *
     * @param onAnyVersion whether to do so even on a version that the queries can stall
     */
    default void enableDeadlockDetection(boolean onAnyVersion) {}

    /** Starts tracking a branch. Sends nothing; {@link OpenBranch#begin} follows. */
    OpenBranch open(BranchStart start);

    Optional<PreparedTransaction> find(Gid.Owner owner, BranchKey key);

    /** Whether a transaction is prepared under exactly this name. */
    boolean isPrepared(Gid gid);

    /** Lists the participant's prepared branches, oldest first. */
    List<PreparedBranch> inDoubt(Gid.Owner owner);

    /** Lists the prepared branches of every participant in this database. Each owner names the deciding cluster. */
    List<Gid> preparedByAnyParticipant();

    /** Lists the participant's branches with the tables that they lock, as far as the product shows them. */
    List<BlockingBranch> blocking(Gid.Owner owner);

    /** Commits a prepared transaction. The effect is {@code DONE} only if the commit is proven. */
    WriteResult commit(Gid.Owner owner, String gid, @Nullable String role);

    /** Rolls back a prepared transaction. The caller proves the result by writing the tombstone. */
    WriteResult rollBack(Gid.Owner owner, String gid, @Nullable String role);

    /** Sends a commit and a rollback for a transaction that does not exist, and fails unless the server reports just that. */
    default void probePhaseTwo(Gid gid) {
        var unusedCommit = commit(gid.owner(), gid.format(), null);
        var unusedRollback = rollBack(gid.owner(), gid.format(), null);
    }

    /** Returns the marks of the instances that hold a branch of this transaction open; see {@link OpenBranch#beginHeld}. */
    List<String> holders(Gid.Owner owner, TransactionId transaction);

    /** Whether the SQL mentions a function or view of this database that sends notifications. */
    default boolean mayNotify(String sql) {
        return false;
    }

    /** Whether the SQL mentions a function or view of this database that takes a transaction-level advisory lock. */
    default boolean mayLock(String sql) {
        return false;
    }

    /** Like {@link #mayLock}, for a session-level lock. */
    default boolean mayLockSession(String sql) {
        return false;
    }

    /** Waits until the synchronous standbys have all that is visible; false if they did not confirm in time. */
    default boolean awaitReplication(Gid.Owner owner) {
        return true;
    }

    /** Returns why a branch that is neither listed as prepared nor fenced may still commit; empty if it cannot. */
    default Optional<String> pendingReason(Gid.Owner owner, BranchKey key) {
        return Optional.empty();
    }

    /** Describes the participant's prepared branches that it is not allowed to finish, with remedies, oldest first. */
    default List<String> unfinishable(Gid.Owner owner) {
        return List.of();
    }

    /** Describes the tables that this session shares with a prepared branch of the same transaction. */
    default Optional<String> overlap(Gid.Owner owner, BranchKey key, int backend) {
        return Optional.empty();
    }

    /** Clears what is cached about the database, because the connections now reach another one or use another role. */
    void clearCache();
}
