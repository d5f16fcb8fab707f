package dev.concordat.participant.internal.transaction.resource;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;

/** A test resource that handles all three orders in one method. */
public interface StubResource extends DefaultResource {

    OrderResult execute(Order order, BranchKey branch);

    @Override
    default VoteOutcome vote(BranchKey branch) {
        OrderResult response = execute(Order.PREPARE, branch);
        return new VoteOutcome((Vote) response.result(), response.detail());
    }

    @Override
    default CommitOutcome commit(BranchKey branch) {
        OrderResult response = execute(Order.COMMIT, branch);
        return new CommitOutcome((CommitResult) response.result(), response.detail());
    }

    @Override
    default RollbackOutcome rollback(BranchKey branch) {
        OrderResult response = execute(Order.ABORT, branch);
        return new RollbackOutcome((AbortResult) response.result(), response.detail());
    }

    /** Returns a registry in which this is the resource of all branches. */
    default ResourceRegistry registry() {
        return ResourceRegistry.forSingleResource(this);
    }
}
