package dev.concordat.participant.spi;

import dev.concordat.participant.branch.BranchKey;
import java.util.List;

/**
 * A store whose work can be prepared, and later committed or rolled back, as branches of global transactions. Declare each
 * resource as a bean, and begin its branches with {@link Enlister}.
 *
 * <p>The methods are called concurrently, at any instance of the participant and after restarts, so all instances must share
 * the durable state, and participants must not. Calls may be duplicated, late or reordered. An exception implies no outcome,
 * and the call is repeated. A prepared branch ends only through {@link #commit} or {@link #rollback}, never by a timer.
 *
 * <p>{@code dev.concordat.test.spi.ParticipantResourceContract} in {@code concordat-test} checks these rules.
 */
public interface ParticipantResource {

    /**
     * Returns the resource's name: 3 to 8 lowercase ASCII letters and digits, beginning with a letter and not with {@code tcc}. It ends the id of each of its branches, which
     * routes their outcomes here, so it must not change while any branch is open.
     */
    String name();

    /**
     * Returns the vote of a branch when a coordinator requests it. A branch that is prepared or committed votes {@code
     * prepared}. Any other is refused, and must never be prepared afterwards.
     */
    VoteOutcome vote(BranchKey branch);

    /**
     * Commits a prepared branch. Returns {@code done} only if the branch is durably committed, now or earlier. An unknown or
     * rolled-back branch is a {@code hazard}.
     */
    CommitOutcome commit(BranchKey branch);

    /**
     * Rolls back a branch, which may be unknown. Returns {@code done} only if nothing of it remains and a durable tombstone
     * rejects late work under that key. A committed branch is never {@code done}.
     */
    RollbackOutcome rollback(BranchKey branch);

    /**
     * Lists the prepared branches of all instances. It is called about once a second; the starter queries the outcome of each
     * branch whose order is overdue.
     */
    List<PreparedBranch> inDoubt();
}
