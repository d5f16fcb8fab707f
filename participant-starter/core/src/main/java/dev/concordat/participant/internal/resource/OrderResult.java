package dev.concordat.participant.internal.resource;

import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.WireName;
import org.jspecify.annotations.Nullable;

/**
 * A resource's response to a prepare, commit or abort order.
 *
 * @param result the vote, commit result or abort result that matches the order
 * @param detail a human-readable explanation
 */
public record OrderResult(WireName result, @Nullable String detail) {

    /** Returns the result of a prepare order. Any other result throws, which implies no outcome. */
    public VoteOutcome asVote() {
        return new VoteOutcome((Vote) result, detail);
    }

    /** Returns the result of a commit order. Any other result throws, which implies no outcome. */
    public CommitOutcome asCommit() {
        return new CommitOutcome((CommitResult) result, detail);
    }

    /** Returns the result of an abort order. Any other result throws, which implies no outcome. */
    public RollbackOutcome asRollback() {
        return new RollbackOutcome((AbortResult) result, detail);
    }
}
