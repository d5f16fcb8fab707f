package dev.concordat.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: body of {@code POST /v1/commits}, at most {@link Limits#MAX_COMMITS} independent commits.
 *
 * @param requestVotes whether branches may lack their votes; absent is false
 */
public record CommitsRequest(
        List<GroupedCommit> commits, @Nullable Boolean requestVotes) {
    public CommitsRequest {
        commits = List.copyOf(commits);
    }

    /** Creates a request that has {@code requestVotes} only if a branch lacks its vote. */
    public static CommitsRequest of(List<GroupedCommit> commits) {
        return new CommitsRequest(commits, commits.stream().anyMatch(GroupedCommit::needsVotes) ? true : null);
    }
}
