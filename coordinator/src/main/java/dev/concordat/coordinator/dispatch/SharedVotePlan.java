package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.coordinator.runtime.RoundResult;
import dev.concordat.coordinator.runtime.SharedVoting;
import dev.concordat.coordinator.runtime.SharedVoting.Request;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Combines the vote requests of several transactions into one order per target, and counts the votes of each transaction.
 * Failures are left to a transaction's own round, which retries and reports them. Pure except for its own fields and the
 * requests' callbacks; not thread-safe.
 */
final class SharedVotePlan {

    private final Map<CallTarget, List<BranchKey>> byTarget = new TreeMap<>();
    private final Map<TransactionId, TraceParent> traces = new HashMap<>();
    private final List<Tally> pending = new ArrayList<>();

    private record Tally(Request request, VoteCount count) {}

    /** If several requests name one transaction, only the first gets a result, because their branch lists may differ. */
    SharedVotePlan(List<Request> requests) {
        Set<TransactionId> seen = new HashSet<>();
        for (Request request : requests) {
            if (!seen.add(request.id())) {
                continue;
            }
            pending.add(new Tally(request, new VoteCount(request.branches().size())));
            if (request.trace() != null) {
                traces.put(request.id(), request.trace());
            }
            PrepareRound.byTarget(request.branches()).forEach((target, branches) -> {
                List<BranchKey> keys = byTarget.computeIfAbsent(target, key -> new ArrayList<>());
                branches.forEach(branch -> keys.add(new BranchKey(request.id(), branch)));
            });
        }
    }

    /** Returns the orders to send concurrently. A target that has no address or is known to be unreachable gets none. */
    List<ParticipantCall> orders(
            CoordinatorState state, long now, CircuitBreakers circuitBreakers, int maxBatch, RandomGenerator random) {
        List<ParticipantCall> orders = new ArrayList<>();
        byTarget.forEach((target, keys) -> {
            String address = new InstanceSelector(target, random.nextInt(1 << 20)).next(state, now);
            if (address == null || circuitBreakers.stateOf(target) != CircuitState.CLOSED) {
                return;
            }
            for (int from = 0; from < keys.size(); from += maxBatch) {
                List<BranchKey> branches = keys.subList(from, Math.min(from + maxBatch, keys.size()));
                orders.add(new ParticipantCall(
                        address, target.instance(), Verb.PREPARE, branches, tracesOf(branches), SharedVoting.TIMEOUT));
            }
        });
        return orders;
    }

    private Map<TransactionId, TraceParent> tracesOf(List<BranchKey> branches) {
        Map<TransactionId, TraceParent> listed = new HashMap<>();
        for (BranchKey key : branches) {
            TraceParent trace = traces.get(key.transaction());
            if (trace != null) {
                listed.put(key.transaction(), trace);
            }
        }
        return listed;
    }

    /** Counts the votes in the result of an order, and completes the requests that they decide. */
    void onResult(ParticipantCall order, CallResult result) {
        if (result instanceof CallResult.Responded responded) {
            Map<BranchKey, BranchResult> votes = ResultIndex.of(order.branches(), responded.results());
            pending.removeIf(tally -> tryComplete(tally, votes));
        }
    }

    private static boolean tryComplete(Tally tally, Map<BranchKey, BranchResult> votes) {
        for (Branch branch : tally.request().branches()) {
            BranchResult result = votes.get(new BranchKey(tally.request().id(), branch.id()));
            Vote vote = result == null ? null : VotePlan.vote(result);
            RoundResult round = result == null || vote == null
                    ? null
                    : tally.count().record(new VoteEvent.Voted(branch.id(), vote, result.detail()));
            if (round != null) {
                tally.request().onResult().accept(round);
                return true;
            }
        }
        return false;
    }

    /** Whether every request has its result. */
    boolean isComplete() {
        return pending.isEmpty();
    }
}
