package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Requests the votes of several transactions together. Like a {@link VotingRound}, it decides nothing and writes nothing. */
public interface SharedVoting {

    /** The longest time for which a slow vote delays the other transactions. */
    Duration TIMEOUT = Duration.ofMillis(200);

    /**
     * The missing votes of one transaction.
     *
     * @param onResult receives the result as soon as all its branches have voted, or one has refused
     */
    record Request(
            TransactionId id,
            List<Branch> branches,
            @Nullable TraceParent trace,
            Consumer<RoundResult> onResult) {}

    /**
     * Sends one order to each participant, and passes the results to the requests on the calling thread. It does not retry. A
     * request whose votes have not arrived after {@link #TIMEOUT} gets no result, and needs a round of its own. Thread-safe.
     */
    void requestVotes(List<Request> requests);
}
