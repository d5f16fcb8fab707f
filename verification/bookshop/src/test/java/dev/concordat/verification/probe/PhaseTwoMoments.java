package dev.concordat.verification.probe;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.resource.OrderResult;
import dev.concordat.participant.internal.resource.ResourceRegistry;
import dev.concordat.participant.internal.resource.ResourceRouter;
import dev.concordat.participant.spi.OutcomeListener;
import java.util.List;
import java.util.function.Supplier;

/** Reports to the {@link Desk} before and after each prepare, commit and rollback, however the order was delivered. */
final class PhaseTwoMoments extends ResourceRouter {

    private final Line desk;

    PhaseTwoMoments(ResourceRegistry resources, Supplier<List<OutcomeListener>> listeners, Line desk) {
        super(resources, listeners);
        this.desk = desk;
    }

    @Override
    public OrderResult carryOut(Order order, BranchKey branch) {
        String transaction = branch.transaction().value();
        desk.say(new Word.Callback(order == Order.PREPARE ? Moment.ASKED_TO_PREPARE : Moment.TOLD, transaction));
        OrderResult answer = super.carryOut(order, branch);
        desk.say(new Word.Callback(order == Order.PREPARE ? Moment.PREPARED : Moment.OBEYED, transaction));
        return answer;
    }
}
