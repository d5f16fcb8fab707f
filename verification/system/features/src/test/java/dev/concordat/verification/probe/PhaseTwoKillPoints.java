package dev.concordat.verification.probe;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.resource.OrderResult;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import java.time.Duration;

/** Reports to the {@link EventServer} before and after each prepare, commit and rollback, however the order was delivered. */
final class PhaseTwoKillPoints extends PhaseTwo {

    private final EventClient eventClient;

    PhaseTwoKillPoints(ResourceRegistry resources, int threadsPerLane, Duration timeout, EventClient eventClient) {
        super(resources, threadsPerLane, timeout);
        this.eventClient = eventClient;
    }

    @Override
    public OrderResult executeNow(Order order, BranchKey branch) {
        String transaction = branch.transaction().value();
        eventClient.send(new EventMessage.Callback(
                order == Order.PREPARE ? KillPoint.PREPARE_REQUESTED : KillPoint.ORDER_RECEIVED, transaction));
        OrderResult response = super.executeNow(order, branch);
        eventClient.send(new EventMessage.Callback(
                order == Order.PREPARE ? KillPoint.PREPARED : KillPoint.ORDER_EXECUTED, transaction));
        return response;
    }
}
