package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A call to a participant that is due now. It is built only from deliveries, which exist only for applied decisions
 * (R1).
 *
 * @param base the address to call
 * @param deliveries at least one, all with the same decision
 */
record Call(Target target, String base, List<Delivery> deliveries) {

    Call {
        deliveries = List.copyOf(deliveries);
        if (deliveries.stream().map(Delivery::decision).distinct().count() != 1) {
            throw new IllegalArgumentException("a call carries deliveries of one decision");
        }
    }

    Verb verb() {
        return Verb.of(deliveries.getFirst().decision());
    }

    List<BranchKey> branches() {
        return deliveries.stream().map(Call::key).toList();
    }

    /** Converts this call to the gateway's input. */
    Callback callback(Duration within) {
        return new Callback(base, null, verb(), branches(), traces(), within);
    }

    private Map<TransactionId, TraceParent> traces() {
        Map<TransactionId, TraceParent> traces = new TreeMap<>();
        for (Delivery delivery : deliveries) {
            if (delivery.trace() != null) {
                traces.put(delivery.transaction(), delivery.trace());
            }
        }
        return traces;
    }

    static BranchKey key(Delivery delivery) {
        return new BranchKey(delivery.transaction(), delivery.branch());
    }
}
