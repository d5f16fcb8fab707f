package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.rest.ServedResponse;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.participant.internal.coordinator.request.HedgeBudget;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.participant.internal.coordinator.request.RequestTimeouts;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The state shared by one process's requests to the coordinators: its network location, the node to try first, and the
 * remaining budget for hedging slow requests. With grouped commits, it also holds the queue for each node.
 */
final class SimulatedClient {

    static final RequestTimeouts TIMEOUTS =
            new RequestTimeouts(Network.NODES, Duration.ofMillis(3_000), Duration.ofMillis(400));

    final int place;
    final HedgeBudget hedges = new HedgeBudget();
    private final SimulationContext context;
    private final CommitGroups[] groups = new CommitGroups[Network.NODES];
    private final CommitGroups[] groupsWithoutVotes = new CommitGroups[Network.NODES];
    private int preferred;

    SimulatedClient(SimulationContext context, int place) {
        this.context = context;
        this.place = place;
        this.preferred = context.random.nextInt(Network.NODES);
        boolean spent = context.oneIn(4);
        while (spent) {
            spent = hedges.tryAcquire();
        }
        for (int node = 0; node < Network.NODES && context.groups; node++) {
            // With the starter's limits, a seed's few transactions would hardly ever form a group.
            groups[node] = new CommitGroups(context, this, context.polling == null ? 1 : 2);
            groupsWithoutVotes[node] = new CommitGroups(context, this, 1);
        }
    }

    int preferred() {
        return preferred;
    }

    void prefer(int from, int to) {
        if (preferred == from) {
            preferred = to;
        }
    }

    /** Returns the transport for a commit that shares its request with other waiting commits. */
    RetryingRequest.Transport<Reply> groupedTransport(CommitGroups.Commit commit) {
        CommitGroups[] queues = commit.needsVotes() ? groupsWithoutVotes : groups;
        return (node, timeout, isWanted, received) ->
                queues[node.number].submit(commit, node, timeout, isWanted, received);
    }

    /** Sends one request to one node and reports the result. */
    <T> void send(
            SimulatedNode node,
            long timeout,
            RetryingRequest.Request<T> request,
            RetryingRequest.ResultListener<T> received) {
        context.network.call(
                place,
                node.number,
                node::isUp,
                timeout,
                (Consumer<SimulatedNode.Response<T>> reply) -> request.sendTo(node, reply),
                new Network.CallListener<>() {
                    @Override
                    public void onResponse(SimulatedNode.Response<T> response) {
                        received.ended(replyOf(response.served(), node), response);
                    }

                    @Override
                    public void onRefused() {
                        received.ended(new RequestResult.NotDelivered("no connection"), null);
                    }

                    @Override
                    public boolean mayBeDuplicated() {
                        // A duplicate would void the guarantee of a rejection (S23). Neither TCP nor the client creates
                        // one.
                        return false;
                    }

                    @Override
                    public void onTimeout() {
                        if (context.faults.breaksOffInTheBody()) {
                            // The headers arrived in time but the body never does, so the attempt never ends.
                            context.cover(CoverageGoal.RESPONSE_INCOMPLETE);
                        } else {
                            received.ended(new RequestResult.Lost("no answer"), null);
                        }
                    }
                });
    }

    private RequestResult replyOf(ServedResponse served, SimulatedNode node) {
        return served.status() == 504 && context.is(Mutation.TREATS_UNKNOWN_OUTCOME_AS_REFUSAL)
                ? new RequestResult.NotDelivered("504")
                : RequestResult.of(served.status(), served.type(), "", node.name());
    }
}
