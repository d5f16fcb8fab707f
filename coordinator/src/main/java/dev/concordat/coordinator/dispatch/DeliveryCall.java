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
 * @param address the address to call
 * @param deliveries at least one, all with the same decision
 */
record DeliveryCall(CallTarget target, String address, List<Delivery> deliveries) {

    DeliveryCall {
        deliveries = List.copyOf(deliveries);
        if (deliveries.stream().map(Delivery::decision).distinct().count() != 1) {
            throw new IllegalArgumentException("a call carries deliveries of one decision");
        }
    }

    Verb verb() {
        return Verb.of(deliveries.getFirst().decision());
    }

    List<BranchKey> branches() {
        return deliveries.stream().map(DeliveryCall::key).toList();
    }

    /** Converts this call to the gateway's input. */
    ParticipantCall toParticipantCall(Duration timeout) {
        return new ParticipantCall(address, null, verb(), branches(), traces(), timeout);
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
