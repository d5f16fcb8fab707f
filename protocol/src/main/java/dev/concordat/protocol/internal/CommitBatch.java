package dev.concordat.protocol.internal;

import dev.concordat.protocol.BranchRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: body of {@code POST /v1/commits}, with the fields that {@link dev.concordat.protocol.CommitsRequest} lacks.
 *
 * @param requestVotes true if a branch has no vote, and otherwise null, because coordinators before 0.6 reject the field
 */
public record CommitBatch(List<Item> commits, @Nullable Boolean requestVotes) {

    /** One commit. {@code traceparent} and {@code receipts} are the values of a single commit's headers. */
    public record Item(
            String transaction,
            List<BranchRequest> branches,
            @Nullable String traceparent,
            @Nullable String receipts) {

        public boolean needsVotes() {
            return branches.stream().anyMatch(branch -> branch.vote() == null);
        }
    }

    public static CommitBatch of(List<Item> commits) {
        return new CommitBatch(commits, commits.stream().anyMatch(Item::needsVotes) ? true : null);
    }
}
