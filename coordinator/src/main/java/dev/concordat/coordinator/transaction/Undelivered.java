package dev.concordat.coordinator.transaction;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A decided transaction with a branch that has not acknowledged. */
public sealed interface Undelivered extends Decided permits Committing, Aborting {

    /** Returns the part of a transaction that has orders to deliver: all of it, the cancelled turn of a saga, or null. */
    static @Nullable Undelivered partOf(@Nullable GlobalTransaction transaction) {
        return switch (transaction) {
            case null -> null;
            case Active active -> active.cancellation();
            case Undelivered undelivered -> undelivered;
            case Finished finished -> null;
        };
    }

    /**
     * Returns a copy with the given branches, completed if none of them is open any more.
     *
     * @param now the log time of the change
     */
    Decided with(Branches changed, Timeline newTimeline, LogTime now);

    /**
     * Returns the branch that must end before this one is cancelled, or null if it need not wait. Steps are cancelled last
     * first, and after all branches that are not steps, whose locks a cancel may need (R15).
     */
    default @Nullable Branch blockerOf(Branch branch) {
        if (!branch.awaitsCancel(decision())) {
            return null;
        }
        Branch last = branch;
        for (Branch other : branches().all()) {
            if (other.isOpen() && !other.isStep()) {
                return other;
            }
            last = other.awaitsCancel(decision()) ? other : last;
        }
        return last.id().equals(branch.id()) ? null : last;
    }

    /** Whether the branch's order may be sent now. */
    default boolean isDue(Branch branch) {
        return branch.awaitsDelivery() && blockerOf(branch) == null;
    }

    /** Returns the deliveries that are due, in branch order. */
    default List<Delivery> deliveries() {
        List<Delivery> outstanding = new ArrayList<>();
        for (Branch branch : branches().all()) {
            if (isDue(branch)) {
                outstanding.add(new Delivery(
                        id(),
                        branch.id(),
                        branch.participant(),
                        branch.callback(),
                        branch.holder(decision()),
                        branch.orderAfter(decision()),
                        branch.delivery().attempts(),
                        header().trace(),
                        branch.isStep()));
            }
        }
        return outstanding;
    }
}
