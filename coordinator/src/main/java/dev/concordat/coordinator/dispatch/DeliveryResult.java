package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.CommitResult;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The result of a delivery call for one of its branches. */
sealed interface DeliveryResult {

    /** The participant executed the decision. */
    record Done() implements DeliveryResult {}

    /** The participant cannot prove the branch's outcome, or cannot cancel the step. */
    record Hazard(@Nullable String detail) implements DeliveryResult {}

    /**
     * There is no result, so the delivery must be retried.
     *
     * @param unreachable whether the participant was unreachable, as opposed to not ready
     */
    record Failed(String reason, boolean unreachable) implements DeliveryResult {}

    /** Returns one result for every branch of the call, and ignores results for other branches. */
    static Map<BranchKey, DeliveryResult> of(DeliveryCall deliveryCall, CallResult result) {
        Map<BranchKey, BranchResult> results = result instanceof CallResult.Responded responded
                ? ResultIndex.of(deliveryCall.branches(), responded.results())
                : Map.of();
        Map<BranchKey, DeliveryResult> responses = new HashMap<>();
        for (Delivery delivery : deliveryCall.deliveries()) {
            BranchKey key = DeliveryCall.key(delivery);
            DeliveryResult response = switch (result) {
                case CallResult.Responded responded -> read(deliveryCall.verb(), delivery.step(), results.get(key));
                case CallResult.Unusable unusable -> new Failed(unusable.reason(), false);
                case CallResult.NoResponse noResponse -> new Failed(noResponse.reason(), true);
                case CallResult.NotReached notReached -> new Failed(notReached.reason(), true);
                case CallResult.NotCalled notCalled -> new Failed(notCalled.reason(), false);
            };
            responses.put(key, response);
        }
        return responses;
    }

    private static DeliveryResult read(Verb verb, boolean step, @Nullable BranchResult result) {
        if (result == null) {
            return new Failed("the response has no result for this branch", false);
        }
        try {
            return switch (verb) {
                case COMMIT ->
                    switch (CommitResult.fromWire(result.result())) {
                        case DONE -> new Done();
                        case RETRY -> retry(result);
                        case HAZARD -> new Hazard(result.detail());
                    };
                case ABORT ->
                    switch (AbortResult.fromWire(result.result())) {
                        case DONE -> new Done();
                        case RETRY -> retry(result);
                        case HAZARD -> step ? new Hazard(result.detail()) : retry(result);
                    };
                case PREPARE -> throw new IllegalArgumentException("a prepare order does not deliver a decision");
            };
        } catch (IllegalArgumentException unknownResult) {
            return new Failed("unknown result: " + unknownResult.getMessage(), false);
        }
    }

    private static Failed retry(BranchResult result) {
        return new Failed(result.detail() == null ? "retry" : "retry: " + result.detail(), false);
    }
}
