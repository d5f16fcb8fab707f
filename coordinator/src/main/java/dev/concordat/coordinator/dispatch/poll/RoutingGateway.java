package dev.concordat.coordinator.dispatch.poll;

import dev.concordat.coordinator.dispatch.BranchKey;
import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.dispatch.Gateway;
import dev.concordat.coordinator.dispatch.ParticipantCall;
import dev.concordat.coordinator.runtime.StateView;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.TraceParent;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Sends an order through the channel of an instance that polls, and as an HTTP callback to any other address. */
final class RoutingGateway implements Gateway {

    private static final String FOREIGN_DATABASE_DETAIL =
            "its database is used by another instance of this participant";

    private final Gateway callbacks;
    private final LeaderChannels leader;
    private final StateView state;
    private final String cluster;
    private final Duration maxTimeout;

    /** Unique across nodes and restarts, so that late results cannot be mistaken for those of another order. */
    private final String idPrefix = Long.toHexString(new SecureRandom().nextLong()) + "-";

    private final AtomicLong sequence = new AtomicLong();

    /**
     * Creates the gateway.
     *
     * @param maxTimeout the maximum wait for the results of one order
     */
    RoutingGateway(Gateway callbacks, LeaderChannels leader, StateView state, String cluster, Duration maxTimeout) {
        this.callbacks = callbacks;
        this.leader = leader;
        this.state = state;
        this.cluster = cluster;
        this.maxTimeout = maxTimeout;
    }

    @Override
    public CallResult post(ParticipantCall participantCall) {
        if (!participantCall.address().startsWith(Instance.POLL_SCHEME)) {
            return callbacks.post(participantCall);
        }
        Set<String> foreign = foreignDatabases(participantCall.address());
        List<BranchCall> calls = new ArrayList<>();
        List<BranchResult> results = new ArrayList<>();
        for (BranchKey key : participantCall.branches()) {
            String branch = key.branch().value();
            if (foreign.contains(branch.substring(branch.lastIndexOf('.') + 1))) {
                results.add(new BranchResult(
                        key.transaction().value(), branch, CommitResult.RETRY.wireName(), FOREIGN_DATABASE_DETAIL));
            } else {
                TraceParent trace = participantCall.traces().get(key.transaction());
                calls.add(new BranchCall(key.transaction().value(), branch, trace == null ? null : trace.toString()));
            }
        }
        CallResult result = calls.isEmpty()
                ? new CallResult.Responded(List.of())
                : deliver(participantCall.withMaxTimeout(maxTimeout), calls);
        if (result instanceof CallResult.Responded responded && !results.isEmpty()) {
            results.addAll(responded.results());
            return new CallResult.Responded(results);
        }
        return result;
    }

    /**
     * Returns the databases that only other instances of the participant use, as during a rollout that adds one. This instance
     * would not find their branches and would report a hazard.
     */
    private Set<String> foreignDatabases(String address) {
        ParticipantName participant =
                new ParticipantName(address.substring(Instance.POLL_SCHEME.length(), address.indexOf('/')));
        Set<String> others = new HashSet<>();
        Set<String> own = new HashSet<>();
        for (Instance instance : state.applied().directory().of(participant)) {
            Set<String> destination = instance.address().equals(address) ? own : others;
            instance.databases().forEach(database -> destination.add(database.id()));
        }
        others.removeAll(own);
        return own.isEmpty() ? Set.of() : others;
    }

    private CallResult deliver(ParticipantCall participantCall, List<BranchCall> calls) {
        PollOrder order = new PollOrder(
                idPrefix + sequence.incrementAndGet(),
                participantCall.verb().path(),
                cluster,
                calls,
                participantCall.instance());
        try {
            ChannelRequest.Response response = leader.send(
                    ChannelRequest.order(participantCall.address(), order, participantCall.timeout()),
                    participantCall.timeout());
            return response == null ? new CallResult.NotCalled("no leader could be reached") : response.result();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new CallResult.NotCalled("the call was interrupted");
        }
    }
}
