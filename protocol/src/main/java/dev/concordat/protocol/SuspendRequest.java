package dev.concordat.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: ends a request's turn in a saga, and leaves the saga open.
 *
 * @param turn 0 after the begin, and otherwise as in the {@link ResumeRequest}
 * @param claim as in the {@link ResumeRequest}; absent for turn 0
 * @param branches the branches of this turn with their votes, as in a commit
 */
public record SuspendRequest(
        int turn, @Nullable String claim, @Nullable List<BranchRequest> branches) {}
