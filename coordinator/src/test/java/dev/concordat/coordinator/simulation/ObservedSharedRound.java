package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.runtime.RoundResult;
import dev.concordat.coordinator.runtime.SharedVoting.Request;
import dev.concordat.coordinator.runtime.SteppedCoordinator.SharedRound;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Records the coverage goals of a shared voting round, and injects its mutation. */
record ObservedSharedRound(SimulationContext context, SharedRound round) implements SharedRound {

    @Override
    public void requestVotes(List<Request> requests, Runnable then) {
        List<Request> pending = new ArrayList<>(requests);
        round.requestVotes(
                requests.stream().map(request -> observed(request, pending)).toList(), () -> {
                    if (!pending.isEmpty() && pending.size() < requests.size()) {
                        context.cover(CoverageGoal.SHARED_ROUND_PARTLY_PENDING);
                    }
                    if (context.is(Mutation.TREATS_MISSING_SHARED_VOTE_AS_YES)) {
                        pending.forEach(ObservedSharedRound::inventVotes);
                    }
                    then.run();
                });
    }

    private Request observed(Request request, List<Request> pending) {
        return new Request(request.id(), request.branches(), request.trace(), result -> {
            pending.remove(request);
            context.cover(
                    result instanceof RoundResult.Failed
                            ? CoverageGoal.SHARED_ROUND_REFUSED
                            : CoverageGoal.SHARED_ROUND_UNANIMOUS);
            request.onResult().accept(result);
        });
    }

    private static void inventVotes(Request request) {
        TreeMap<BranchId, Vote> votes = new TreeMap<>();
        request.branches().forEach(branch -> votes.put(branch.id(), Vote.PREPARED));
        request.onResult().accept(new RoundResult.Unanimous(votes));
    }
}
