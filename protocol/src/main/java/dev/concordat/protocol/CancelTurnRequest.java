package dev.concordat.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: undoes the running turn of a saga, and leaves the saga open.
 *
 * @param turn as in the {@link ResumeRequest}
 * @param claim as in the {@link ResumeRequest}
 * @param reason why the turn failed, for the timeline
 * @param branches the branches of this turn, as in an abort
 */
public record CancelTurnRequest(
        int turn,
        String claim,
        @Nullable String reason,
        @Nullable List<BranchRequest> branches) {}
