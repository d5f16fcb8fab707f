package dev.concordat.coordinator.dispatch;

import dev.concordat.protocol.BranchResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a call to a participant, as far as this node can know it. */
public sealed interface CallResult {

    /** Returns why the call got no response, or null if the participant sent any response at all. */
    default @Nullable String unreachableReason() {
        return switch (this) {
            case Responded responded -> null;
            case Unusable unusable -> null;
            case NoResponse noResponse -> noResponse.reason();
            case NotReached notReached -> notReached.reason();
            case NotCalled notCalled -> notCalled.reason();
        };
    }

    /**
     * A well-formed response. Its content is unchecked: it may have unrequested, duplicate or missing branches, and
     * unknown result values.
     */
    record Responded(List<BranchResult> results) implements CallResult {
        public Responded {
            results = List.copyOf(results);
        }
    }

    /** A response without usable branch results. It does not suggest that the participant is unreachable. */
    record Unusable(String reason) implements CallResult {}

    /** The request may have arrived, but the response timed out or the connection broke. */
    record NoResponse(String reason) implements CallResult {}

    /** The request did not arrive: there was no address or no connection. */
    record NotReached(String reason) implements CallResult {}

    /** The call failed on this node, which implies nothing about the participant. */
    record NotCalled(String reason) implements CallResult {}
}
