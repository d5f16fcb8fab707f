package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.CommitHeader;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.OriginHeader;
import dev.concordat.protocol.internal.ReceiptTotals;
import io.micrometer.observation.ObservationRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The client of the coordinators' REST API (contract.md, section 2) for participants and initiators. Thread-safe.
 * It requests and queries decisions. Every other part of the API has a client of its own; they share one transport.
 */
public final class CoordinatorClient {

    private final CoordinatorTransport transport;
    private final DecisionObserver observer;
    private final DecisionClient decisions;
    private final CompletionWaiter completion;
    private final OutcomeClient outcomes;
    private final LeaseClient leases;
    private final ClusterStateClient clusterState;
    private final ParticipantDirectory participants;
    private final HeartbeatClient heartbeats;
    private final ListenerClient listeners;
    private final boolean awaitsCompletion;

    /** Creates a client with its own connection pool. */
    public CoordinatorClient(CoordinatorSettings settings, ObservationRegistry observations) {
        this.transport = new CoordinatorTransport(settings);
        this.awaitsCompletion = settings.awaitsCompletion();
        this.observer = new DecisionObserver(observations);
        this.decisions = new DecisionClient(transport);
        this.completion = new CompletionWaiter(transport);
        this.outcomes = new OutcomeClient(transport);
        this.leases = new LeaseClient(transport);
        this.clusterState = new ClusterStateClient(transport);
        this.participants = new ParticipantDirectory(transport);
        this.heartbeats = new HeartbeatClient(transport);
        this.listeners = new ListenerClient(transport);
    }

    /**
     * Checks that the coordinators are one cluster, now and periodically afterwards. While they are not, this client
     * sends them no other requests. Call it once, before the first request.
     *
     * @return why they are not one cluster; empty if they are, or if too few respond for a comparison
     */
    public Optional<String> checkCluster() {
        return transport.clusterCheck().start();
    }

    /** Requests a commit without receipts and origin. */
    public CommitReply commit(
            TransactionId transaction,
            List<BranchRequest> branches,
            Duration budget,
            Duration timeLeft,
            boolean await,
            @Nullable String finisherChannel) {
        return commit(transaction, null, branches, ReceiptTotals.UNCHECKED, budget, timeLeft, await, finisherChannel);
    }

    /**
     * Requests the decision to commit, and sends the branch list with it.
     *
     * @param receipts what the votes of the held branches must match
     * @param budget how long to wait for the decision once a coordinator has, or may have, accepted the request
     * @param timeLeft the time until the transaction's deadline; the call ends as soon as no coordinator can accept the
     *     request within it
     * @param await if false, the coordinator responds as soon as it has decided
     * @param finisherChannel the poll channel of this instance if it commits all branches itself, or null
     */
    public CommitReply commit(
            TransactionId transaction,
            @Nullable Origin origin,
            List<BranchRequest> branches,
            ReceiptTotals receipts,
            Duration budget,
            Duration timeLeft,
            boolean await,
            @Nullable String finisherChannel) {
        CommitMode mode = new CommitMode(await && awaitsCompletion, finisherChannel, receipts.required());
        return observer.observe(
                "commit",
                headers -> decisions.commit(
                        transaction,
                        branches,
                        receipts.sums(),
                        withOrigin(headers, origin),
                        new RequestBudget(budget, timeLeft),
                        mode));
    }

    /**
     * Waits until all branches of a committed transaction have committed, or until the limit. Error responses do not
     * end the wait, because the caller could then overwrite data that it cannot see yet. The result has no bearing on
     * the outcome, which is already decided.
     *
     * @return the participants that have not confirmed the commit; all that wrote, if no coordinator reported the
     *     branches in time
     */
    public List<String> awaitCompletion(TransactionId transaction, List<BranchRequest> branches, Duration limit) {
        return completion.awaitCompletion(transaction, branches, limit);
    }

    /** Returns the client through which initiators wait for the listeners of their callees. */
    public ListenerClient listeners() {
        return listeners;
    }

    /** Requests the decision to abort a transaction whose origin the coordinators already have. */
    public CommitReply abort(TransactionId transaction, String reason, List<BranchRequest> branches, Duration budget) {
        return abort(transaction, null, reason, branches, false, budget);
    }

    /**
     * Requests the decision to abort.
     *
     * @param commitRuledOut whether it is certain that no coordinator has accepted a commit request, or will
     */
    public CommitReply abort(
            TransactionId transaction,
            @Nullable Origin origin,
            String reason,
            List<BranchRequest> branches,
            boolean commitRuledOut,
            Duration budget) {
        return observer.observe("abort", observed -> {
            Map<String, String> headers = withOrigin(observed, origin);
            if (commitRuledOut) {
                headers.put(CommitHeader.NAME, CommitHeader.RULED_OUT);
            }
            return decisions.abort(transaction, reason, branches, headers, budget);
        });
    }

    private static Map<String, String> withOrigin(Map<String, String> others, @Nullable Origin origin) {
        Map<String, String> headers = new HashMap<>(others);
        headers.putAll(OriginHeader.of(origin));
        return headers;
    }

    /** Queries the outcomes of prepared branches. Returns empty if no coordinator gave a usable response. */
    public Optional<OutcomesResponse> outcomes(List<Inquiry> inquiries, Duration budget) {
        return outcomes.outcomes(inquiries, false, budget);
    }

    /** Like {@link #outcomes}, and also requests why the branch is cancelled. */
    public Optional<OutcomesResponse> outcomeWithCause(Inquiry inquiry, Duration budget) {
        return outcomes.outcomes(List.of(inquiry), true, budget);
    }

    /** Returns the base URLs of the nodes that are currently known. */
    public List<URI> urls() {
        return transport.urls();
    }

    /** Returns the connections, for the clients of features. */
    public CoordinatorTransport transport() {
        return transport;
    }

    /** Returns a client for long polls, which shares this one's connections and preferred node. */
    public PollClient polls() {
        return new PollClient(transport);
    }

    /** Returns the client for leases. */
    public LeaseClient leases() {
        return leases;
    }

    /** Returns the client for the list of participants. */
    public ParticipantDirectory participants() {
        return participants;
    }

    /** Returns the client for heartbeats. */
    public HeartbeatClient heartbeats() {
        return heartbeats;
    }

    /** Returns the client for the cluster's state. */
    public ClusterStateClient clusterState() {
        return clusterState;
    }
}
