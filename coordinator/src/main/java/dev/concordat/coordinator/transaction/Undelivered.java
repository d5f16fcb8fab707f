package dev.concordat.coordinator.transaction;

import java.util.ArrayList;
import java.util.List;

/** A decided transaction with a branch that has not acknowledged. */
public sealed interface Undelivered extends Decided permits Committing, Aborting {

    /**
     * Returns a copy with the given branches, completed if none of them is open any more.
     *
     * @param now the log time of the change
     */
    Decided with(Branches changed, Timeline newTimeline, LogTime now);

    /** Returns the outstanding deliveries, in branch order. */
    default List<Delivery> deliveries() {
        List<Delivery> outstanding = new ArrayList<>();
        for (Branch branch : branches().all()) {
            if (branch.awaitsDelivery()) {
                outstanding.add(new Delivery(
                        id(),
                        branch.id(),
                        branch.participant(),
                        branch.callback(),
                        branch.holder(decision()),
                        decision(),
                        branch.delivery().attempts(),
                        header().trace()));
            }
        }
        return outstanding;
    }
}
