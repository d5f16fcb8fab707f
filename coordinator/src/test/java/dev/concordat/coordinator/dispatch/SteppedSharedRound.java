package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.SharedVoting;
import dev.concordat.coordinator.runtime.StateView;
import dev.concordat.coordinator.runtime.SteppedCoordinator.Schedule;
import dev.concordat.coordinator.runtime.SteppedCoordinator.SharedRound;
import java.util.List;
import java.util.random.RandomGenerator;

/** An event-driven equivalent of the threaded {@link SharedPrepareRound}, which uses the same plan. */
public record SteppedSharedRound(
        StateView view,
        SteppedRound.Transport transport,
        SteppedCircuits circuits,
        DispatchSettings settings,
        Schedule schedule,
        RandomGenerator random)
        implements SharedRound {

    /** A round in progress. */
    private static final class ActiveRound {
        private final SharedVotePlan plan;
        private final Runnable then;
        private int openOrders;
        private boolean over;

        ActiveRound(SharedVotePlan plan, int orders, Runnable then) {
            this.plan = plan;
            this.openOrders = orders;
            this.then = then;
        }

        void onResult(ParticipantCall order, CallResult result) {
            if (!over) {
                plan.onResult(order, result);
                if (--openOrders == 0 || plan.isComplete()) {
                    end();
                }
            }
        }

        void end() {
            if (!over) {
                over = true;
                then.run();
            }
        }
    }

    @Override
    public void requestVotes(List<SharedVoting.Request> requests, Runnable then) {
        SharedVotePlan plan = new SharedVotePlan(requests);
        List<ParticipantCall> orders = plan.orders(
                view.applied(), schedule.nanos() / 1_000_000, circuits.circuitBreakers, settings.maxBatch(), random);
        ActiveRound round = new ActiveRound(plan, orders.size(), then);
        schedule.after(orders.isEmpty() ? 0 : SharedVoting.TIMEOUT.toMillis(), round::end);
        for (ParticipantCall order : orders) {
            transport.prepare(
                    order.address(),
                    order.instance(),
                    order.branches(),
                    order.timeout(),
                    result -> round.onResult(order, result));
        }
    }
}
