package dev.concordat.participant.internal.resource;

import dev.concordat.participant.BranchAnswer;
import dev.concordat.participant.BranchResource;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import java.util.List;

/** Executes orders through an application's own bean of the deprecated interface. */
@SuppressWarnings("deprecation")
public record BranchResourceAdapter(BranchResource target) implements DefaultResource {

    @Override
    public VoteOutcome vote(BranchKey branch) {
        return result(target.carryOut(Order.PREPARE, branch)).asVote();
    }

    @Override
    public CommitOutcome commit(BranchKey branch) {
        return result(target.carryOut(Order.COMMIT, branch)).asCommit();
    }

    @Override
    public RollbackOutcome rollback(BranchKey branch) {
        return result(target.carryOut(Order.ABORT, branch)).asRollback();
    }

    @Override
    public RollbackOutcome withdraw(BranchKey branch) {
        return result(target.withdraw(branch)).asRollback();
    }

    @Override
    public String lane(BranchKey branch) {
        return target.lane(branch);
    }

    @Override
    public void rollBackIfHeld(BranchKey branch) {
        target.disown(branch);
    }

    @Override
    public List<PreparedBranch> inDoubt() {
        return target.inDoubt().stream()
                .map(found -> new PreparedBranch(found.branch(), found.age(), found.timeout()))
                .toList();
    }

    private static OrderResult result(BranchAnswer response) {
        return new OrderResult(response.result(), response.detail());
    }
}
