package dev.concordat.coordinator.dispatch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import org.jspecify.annotations.Nullable;

/** An event that the vote requests to one target report to their voting round. */
sealed interface VoteEvent {

    record Voted(BranchId branch, Vote vote, @Nullable String detail) implements VoteEvent {}

    record Unreachable(CallTarget target, String reason) implements VoteEvent {}

    record Failed(RuntimeException cause) implements VoteEvent {}
}
