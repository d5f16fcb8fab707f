package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.List;

/** Lists the deliveries of a state. */
public final class Deliveries {

    private Deliveries() {}

    /** Returns every outstanding delivery, oldest transaction first. A new leader reads the same in chunks. */
    public static List<Delivery> outstandingIn(CoordinatorState state) {
        List<Delivery> outstanding = new ArrayList<>();
        for (TransactionId id : state.table().unfinished()) {
            if (state.table().find(id) instanceof Undelivered undelivered) {
                outstanding.addAll(undelivered.deliveries());
            }
        }
        return outstanding;
    }
}
