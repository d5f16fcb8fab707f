package dev.concordat.coordinator.web.problem;

import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/**
 * Links a forgotten outcome to the history, which may have recorded it.
 *
 * @param enabled whether this node has a history
 */
public record HistoryLink(boolean enabled) {

    /** Returns the transaction's path in the history, or null if the problem gets no link. */
    @Nullable
    String pathFor(Problem problem, @Nullable TransactionId transaction) {
        return enabled && problem == Problem.OUTCOME_FORGOTTEN && transaction != null
                ? "/v1/history/" + transaction
                : null;
    }
}
