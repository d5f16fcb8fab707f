package dev.concordat.participant.internal.resource;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.spi.PreparedBranch;
import java.util.List;

/**
 * Finishes the prepared branches of a resource, from any thread and any instance of the participant. Implementations
 * are thread-safe and tolerate duplicated, late, reordered and concurrent orders.
 */
public interface OrderHandler {

    /**
     * Executes an order as far as is currently possible.
     *
     * @return a vote for {@link Order#PREPARE}, a commit result for {@link Order#COMMIT}, an abort result for {@link
     *     Order#ABORT}; never {@code done} merely because the branch was not found
     * @throws RuntimeException if the resource is unreachable, which implies no outcome
     */
    OrderResult carryOut(Order order, BranchKey branch);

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
    default OrderResult withdraw(BranchKey branch) {
        return carryOut(Order.ABORT, branch);
    }

    /** Rolls back the branch if this instance holds it open, because another instance was asked to prepare it. */
    default void disown(BranchKey branch) {}

    /** Returns this participant's prepared or held branches, oldest first. */
    List<PreparedBranch> inDoubt();
}
