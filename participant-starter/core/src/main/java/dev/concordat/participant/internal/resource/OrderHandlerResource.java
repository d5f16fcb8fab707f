package dev.concordat.participant.internal.resource;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import java.util.List;

/** Presents an {@link OrderHandler} through the SPI. A result of the wrong type is an error, and implies no outcome. */
public record OrderHandlerResource(OrderHandler target) implements DefaultResource {

    @Override
    public VoteOutcome vote(BranchKey branch) {
        OrderResult answer = target.carryOut(Order.PREPARE, branch);
        return new VoteOutcome((Vote) answer.result(), answer.detail());
    }

    @Override
    public CommitOutcome commit(BranchKey branch) {
        OrderResult answer = target.carryOut(Order.COMMIT, branch);
        return new CommitOutcome((CommitResult) answer.result(), answer.detail());
    }

    @Override
    public RollbackOutcome rollback(BranchKey branch) {
        return rolledBack(target.carryOut(Order.ABORT, branch));
    }

    @Override
    public RollbackOutcome withdraw(BranchKey branch) {
        return rolledBack(target.withdraw(branch));
    }

    private static RollbackOutcome rolledBack(OrderResult answer) {
        return new RollbackOutcome((AbortResult) answer.result(), answer.detail());
    }

    @Override
    public String lane(BranchKey branch) {
        return target.lane(branch);
    }

    @Override
    public void disown(BranchKey branch) {
        target.disown(branch);
    }

    @Override
    public List<PreparedBranch> inDoubt() {
        return target.inDoubt();
    }
}
