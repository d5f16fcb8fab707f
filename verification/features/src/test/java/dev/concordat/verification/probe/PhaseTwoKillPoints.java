package dev.concordat.verification.probe;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.resource.OrderResult;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.internal.transaction.resource.ResourceRouter;
import dev.concordat.participant.spi.OutcomeListener;
import java.util.List;
import java.util.function.Supplier;

/** Reports to the {@link EventServer} before and after each prepare, commit and rollback, however the order was delivered. */
final class PhaseTwoKillPoints extends ResourceRouter {

    private final EventClient eventClient;

    PhaseTwoKillPoints(ResourceRegistry resources, Supplier<List<OutcomeListener>> listeners, EventClient eventClient) {
        super(resources, listeners);
        this.eventClient = eventClient;
    }

    @Override
    public OrderResult execute(Order order, BranchKey branch) {
        String transaction = branch.transaction().value();
        eventClient.send(new EventMessage.Callback(
                order == Order.PREPARE ? KillPoint.PREPARE_REQUESTED : KillPoint.ORDER_RECEIVED, transaction));
        OrderResult response = super.execute(order, branch);
        eventClient.send(new EventMessage.Callback(
                order == Order.PREPARE ? KillPoint.PREPARED : KillPoint.ORDER_EXECUTED, transaction));
        return response;
    }
}
