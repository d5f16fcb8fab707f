package dev.concordat.verification.probe;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.resource.OrderHandler;
import dev.concordat.participant.internal.resource.OrderResult;
import dev.concordat.participant.spi.PreparedBranch;
import java.util.List;

/** Reports to the {@link Desk} before and after each prepare, commit and rollback, however the order was delivered. */
record PhaseTwoMoments(OrderHandler resource, Line desk) implements OrderHandler {

    @Override
    public OrderResult carryOut(Order order, BranchKey branch) {
        String transaction = branch.transaction().value();
        desk.say(new Word.Callback(order == Order.PREPARE ? Moment.ASKED_TO_PREPARE : Moment.TOLD, transaction));
        OrderResult answer = resource.carryOut(order, branch);
        desk.say(new Word.Callback(order == Order.PREPARE ? Moment.PREPARED : Moment.OBEYED, transaction));
        return answer;
    }

    @Override
    public String lane(BranchKey branch) {
        return resource.lane(branch);
    }

    @Override
    public OrderResult withdraw(BranchKey branch) {
        return resource.withdraw(branch);
    }

    @Override
    public void disown(BranchKey branch) {
        resource.disown(branch);
    }

    @Override
    public List<PreparedBranch> inDoubt() {
        return resource.inDoubt();
    }
}
