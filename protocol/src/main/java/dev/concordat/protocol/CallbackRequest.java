package dev.concordat.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: the body that the coordinator posts to {@code prepare}, {@code commit} and {@code abort} of a
 * participant.
 *
 * @param coordinator the cluster id
 * @param branches at most {@link Limits#MAX_CALLBACK_BRANCHES}, of any number of transactions
 * @param instance for {@code prepare}: the instance that holds one of the branches open; any other instance that
 *     receives the call refuses. Absent if any instance can handle the call
 */
public record CallbackRequest(
        String coordinator,
        List<BranchCall> branches,
        @Nullable String instance) {
    public CallbackRequest {
        branches = List.copyOf(branches);
    }
}
