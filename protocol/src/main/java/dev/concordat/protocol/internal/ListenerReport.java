package dev.concordat.protocol.internal;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;

/**
 * The body of {@code POST /v1/listeners}, through which an initiator waits for the after-commit listeners of its callees.
 *
 * @param finished the calls whose listeners the sender has run
 * @param awaited the calls whose listeners the sender waits for
 */
public record ListenerReport(List<ListeningCall> finished, List<ListeningCall> awaited) {

    public static final String PATH = "/v1/listeners";

    /** The maximum size of each list. */
    public static final int MAX_CALLS = 200;

    /** How long an initiator waits for listeners. */
    public static final Duration LONGEST_WAIT = Duration.ofSeconds(1);

    /** Returns the calls in a transaction's branch list whose callees will report their listeners. */
    public static List<ListeningCall> announcedBy(TransactionId transaction, List<BranchRequest> branches) {
        return branches.stream()
                .filter(branch -> OutcomeMarker.isMarker(new BranchId(branch.branch())))
                .map(branch -> new ListeningCall(transaction.value(), branch.branch()))
                .toList();
    }

    /** A call with listeners, identified by the {@link OutcomeMarker} that is its {@code branch}. */
    public record ListeningCall(String transaction, String branch) {}

    /** The response: whether the listeners of all awaited calls have run. */
    public record ListenerProgress(boolean complete) {}
}
