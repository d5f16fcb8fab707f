package dev.concordat.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: one commit of a {@link CommitsRequest}.
 *
 * @param branches each with its vote, unless the request has {@link CommitsRequest#requestVotes()}
 * @param traceparent the W3C trace context, as in the header of a single commit
 * @param receipts the value of a single commit's receipts header
 */
public record GroupedCommit(
        String transaction,
        List<BranchRequest> branches,
        @Nullable String traceparent,
        @Nullable String receipts) {
    public GroupedCommit {
        branches = List.copyOf(branches);
    }

    /** Whether a branch lacks its vote. */
    public boolean needsVotes() {
        return branches.stream().anyMatch(branch -> branch.vote() == null);
    }
}
