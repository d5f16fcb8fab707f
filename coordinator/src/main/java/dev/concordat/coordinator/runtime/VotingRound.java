package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests votes from branches. It decides nothing and writes nothing (protocol.md: The voting round). */
public interface VotingRound {

    /**
     * Requests the vote of every branch, from all participants in parallel. Retries until all branches have voted, one
     * has refused, one is unreachable, or the timeout expires. Blocks, works on any node, and is thread-safe.
     *
     * @param timeout the timeout of the whole round
     * @param trace the trace that the round belongs to, or null
     */
    RoundResult requestVotes(TransactionId id, List<Branch> branches, Duration timeout, @Nullable TraceParent trace);
}
