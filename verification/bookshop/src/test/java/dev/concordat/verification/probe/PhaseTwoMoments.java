package dev.concordat.verification.probe;

import dev.concordat.participant.BranchAnswer;
import dev.concordat.participant.BranchResource;
import dev.concordat.participant.InDoubtBranch;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import java.util.List;

/** Reports to the {@link Desk} before and after each prepare, commit and rollback, however the order was delivered. */
record PhaseTwoMoments(BranchResource resource, Line desk) implements BranchResource {

    @Override
    public BranchAnswer carryOut(Order order, BranchKey branch) {
        String transaction = branch.transaction().value();
        desk.say(new Word.Callback(order == Order.PREPARE ? Moment.ASKED_TO_PREPARE : Moment.TOLD, transaction));
        BranchAnswer answer = resource.carryOut(order, branch);
        desk.say(new Word.Callback(order == Order.PREPARE ? Moment.PREPARED : Moment.OBEYED, transaction));
        return answer;
    }

    @Override
    public String lane(BranchKey branch) {
        return resource.lane(branch);
    }

    @Override
    public BranchAnswer withdraw(BranchKey branch) {
        return resource.withdraw(branch);
    }

    @Override
    public void disown(BranchKey branch) {
        resource.disown(branch);
    }

    @Override
    public List<InDoubtBranch> inDoubt() {
        return resource.inDoubt();
    }
}
