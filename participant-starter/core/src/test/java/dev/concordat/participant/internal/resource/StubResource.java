package dev.concordat.participant.internal.resource;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;

/** A test resource that handles all three orders in one method. */
public interface StubResource extends DefaultResource {

    OrderResult execute(Order order, BranchKey branch);

    @Override
    default VoteOutcome vote(BranchKey branch) {
        return execute(Order.PREPARE, branch).asVote();
    }

    @Override
    default CommitOutcome commit(BranchKey branch) {
        return execute(Order.COMMIT, branch).asCommit();
    }

    @Override
    default RollbackOutcome rollback(BranchKey branch) {
        return execute(Order.ABORT, branch).asRollback();
    }

    /** Returns a router that sends the orders of all branches here. */
    default ResourceRouter router() {
        return ResourceRouter.forSingleResource(this);
    }
}
