package dev.concordat.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: a batch of branches to prepare, commit or abort. It means the same as the callback of that name.
 *
 * @param id to be sent back with the results
 * @param action {@code prepare}, {@code commit} or {@code abort}
 * @param coordinator the cluster id
 * @param instance as in {@link CallbackRequest}
 * @param cut for the actions of {@link CutOrder}, which have no branches
 */
public record PollOrder(
        String id,
        String action,
        String coordinator,
        List<BranchCall> branches,
        @Nullable String instance,
        @Nullable CutOrder cut) {

    /** Creates an order for branches. */
    public PollOrder(
            String id, String action, String coordinator, List<BranchCall> branches, @Nullable String instance) {
        this(id, action, coordinator, branches, instance, null);
    }

    public PollOrder {
        branches = List.copyOf(branches);
    }
}
