package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.rest.ServedAnswer;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.participant.internal.request.HedgeBudget;
import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.participant.internal.request.RequestTimeouts;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The state shared by one process's requests to the coordinators: its network location, the node to try first, and the
 * remaining budget for hedging slow requests. With grouped commits, it also holds the queue for each node.
 */
final class Client {

    static final RequestTimeouts PATIENCE =
            new RequestTimeouts(Network.NODES, Duration.ofMillis(3_000), Duration.ofMillis(400));

    final int place;
    final HedgeBudget hedges = new HedgeBudget();
    private final World world;
    private final CommitGroups[] groups = new CommitGroups[Network.NODES];
    private int preferred;

    Client(World world, int place) {
        this.world = world;
        this.place = place;
        this.preferred = world.random.nextInt(Network.NODES);
        boolean spent = world.oneIn(4);
        while (spent) {
            spent = hedges.spend();
        }
        for (int node = 0; node < Network.NODES && world.groups; node++) {
            groups[node] = new CommitGroups(world, this);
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
    Exchange.Way<Reply> together(CommitGroups.Commit commit) {
        return (node, timeout, isWanted, heard) -> groups[node.number].ask(commit, node, timeout, isWanted, heard);
    }

    /** Sends one request to one node and reports the result. */
    <T> void send(Node node, long timeout, Exchange.Request<T> request, Exchange.Heard<T> heard) {
        world.network.call(
                place,
                node.number,
                node::isUp,
                timeout,
                (Consumer<Node.Answer<T>> reply) -> request.at(node, reply),
                new Network.Caller<>() {
                    @Override
                    public void answered(Node.Answer<T> answer) {
                        heard.ended(replyOf(answer.served(), node), answer);
                    }

                    @Override
                    public void refused() {
                        heard.ended(new RequestResult.NotDelivered("no connection"), null);
                    }

                    @Override
                    public boolean mayBeDoubled() {
                        // A duplicate would void the guarantee of a rejection (S23). Neither TCP nor the client creates
                        // one.
                        return false;
                    }

                    @Override
                    public void silence() {
                        if (world.faults.breaksOffInTheBody()) {
                            // The headers arrived in time but the body never does, so the attempt never ends.
                            world.saw(CoverageGoal.ANSWER_NEVER_ENDED);
                        } else {
                            heard.ended(new RequestResult.Lost("no answer"), null);
                        }
                    }
                });
    }

    private RequestResult replyOf(ServedAnswer served, Node node) {
        return served.status() == 504 && world.is(Mutation.TAKES_AN_UNKNOWN_OUTCOME_FOR_A_REFUSAL)
                ? new RequestResult.NotDelivered("504")
                : RequestResult.of(served.status(), served.type(), "", node.name());
    }
}
