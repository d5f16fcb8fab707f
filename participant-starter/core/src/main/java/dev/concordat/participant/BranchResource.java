package dev.concordat.participant;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import java.util.List;

/**
 * Finishes the prepared branches of a resource, from any thread and any instance of the participant. Implementations
 * are thread-safe and tolerate duplicated, late, reordered and concurrent orders.
 *
 * @deprecated It cannot enlist work, and a bean of this type replaces the JDBC support. Implement {@code dev.concordat.participant.spi.ParticipantResource}.
 */
@Deprecated
public interface BranchResource {

    /**
     * Executes an order as far as is currently possible.
     *
     * @return a vote for {@link Order#PREPARE}, a commit result for {@link Order#COMMIT}, an abort result for {@link
     *     Order#ABORT}; never {@code done} merely because the branch was not found
     * @throws RuntimeException if the resource is unreachable, which implies no outcome
     */
    BranchAnswer carryOut(Order order, BranchKey branch);

    /** Returns the branch's lane. Orders in different lanes do not wait for each other. Called for every order. */
    default String lane(BranchKey branch) {
        return "";
    }

    /**
     * Rolls back what this instance just prepared for a failed call. Unlike an abort, it leaves a concurrent execution
     * of the same request alone. The default implementation aborts.
     *
     * @return an abort result
     * @throws RuntimeException if the resource is unreachable, which implies no outcome
     */
    default BranchAnswer withdraw(BranchKey branch) {
        return carryOut(Order.ABORT, branch);
    }

    /** Rolls back the branch if this instance holds it open, because another instance was asked to prepare it. */
    default void disown(BranchKey branch) {}

    /** Returns this participant's prepared or held branches, oldest first. */
    List<InDoubtBranch> inDoubt();
}
