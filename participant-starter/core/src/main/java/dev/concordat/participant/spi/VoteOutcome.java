package dev.concordat.participant.spi;

import dev.concordat.protocol.Vote;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@link ParticipantResource#vote}.
 *
 * @param detail an explanation for the operator
 */
public record VoteOutcome(Vote vote, @Nullable String detail) {

    /** The branch is durably prepared, or already committed. */
    public static VoteOutcome prepared() {
        return new VoteOutcome(Vote.PREPARED, null);
    }

    /** The branch is not prepared and never will be. */
    public static VoteOutcome refused(String reason) {
        return new VoteOutcome(Vote.REFUSED, reason);
    }
}
