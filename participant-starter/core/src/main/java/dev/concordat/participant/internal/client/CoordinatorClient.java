package dev.concordat.participant.internal.client;

import dev.concordat.participant.internal.request.CommitReply;
import dev.concordat.participant.internal.request.DecisionAnswer;
import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.protocol.AbortRequest;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.LeaseRequest;
import dev.concordat.protocol.OutcomesRequest;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonValue;
import io.micrometer.observation.ObservationRegistry;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client of the coordinators' REST API (docs/contract.md, section 2) for participants and initiators. Thread-safe.
 */
public final class CoordinatorClient {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorClient.class);
    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int TOO_LARGE = 413;
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final CoordinatorTransport transport;
    private final ObservedDecisions observed;
    private final Json json = Json.wire();

    /** Creates a client that records no observations. */
    public CoordinatorClient(CoordinatorSettings settings) {
        this(settings, ObservationRegistry.NOOP);
    }

    /** Creates a client with its own connection pool. */
    public CoordinatorClient(CoordinatorSettings settings, ObservationRegistry observations) {
        this.transport = new CoordinatorTransport(settings);
        this.observed = new ObservedDecisions(observations);
    }

    /**
     * Checks that the coordinators are one cluster, now and periodically afterwards. While they are not, this client
     * sends them no other requests. Call it once, before the first request.
     *
     * @return why they are not one cluster; empty if they are, or if too few respond for a comparison
     */
    public Optional<String> checkCluster() {
        return transport.cluster().start();
    }

    /**
     * Requests the decision to commit, and sends the branch list with it.
     *
     * @param budget how long to wait for the decision once a coordinator has, or may have, accepted the request
     * @param timeLeft the time until the transaction's deadline; the call ends as soon as no coordinator can accept the
     *     request within it
     */
    public CommitReply commit(
            TransactionId transaction, List<BranchRequest> branches, Duration budget, Duration timeLeft) {
        return commit(transaction, branches, budget, timeLeft, true);
    }

    /**
     * Requests the decision to commit. If {@code await} is false, the coordinator responds as soon as it has decided,
     * which suits a caller that commits all branches itself.
     */
    public CommitReply commit(
            TransactionId transaction,
            List<BranchRequest> branches,
            Duration budget,
            Duration timeLeft,
            boolean await) {
        return observed.observe(
                "commit", headers -> commit(transaction, branches, headers, new Budget(budget, timeLeft), await));
    }

    private CommitReply commit(
            TransactionId transaction,
            List<BranchRequest> branches,
            Map<String, String> headers,
            Budget budget,
            boolean await) {
        boolean asks = branches.stream().anyMatch(branch -> branch.vote() == null);
        Duration voting = asks ? budget.voting() : null;
        String body = json.write(new CommitRequest(voting, branches, "decision"));
        String path = path(transaction, "commit");
        RequestResult reply = asks
                ? transport.commit(path, body, headers, budget)
                : transport.commit(
                        new GroupedCommit(transaction.value(), branches, headers.get(TraceParent.NAME)),
                        path,
                        body,
                        headers,
                        budget,
                        await);
        return isRefusedAsUnknown(reply, branches)
                ? new CommitReply.NothingDecided(
                        CommitReply.NothingDecided.REJECTED,
                        "the coordinators do not support held branches: upgrade them"
                                + " before the services, or set concordat.prepare=on-return")
                : CommitReply.of(reply, this::decision);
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
        List<String> unconfirmed = branches.stream()
                .filter(branch -> !Vote.READ_ONLY.wireName().equals(branch.vote()))
                .map(BranchRequest::participant)
                .distinct()
                .toList();
        String body = json.write(new CommitRequest(null, branches, "completion"));
        long end = System.nanoTime() + limit.toNanos();
        int turn = 0;
        try {
            for (Duration left = limit; left.toMillis() > 0; left = Duration.ofNanos(end - System.nanoTime())) {
                RequestResult reply = transport.awaitBranches(turn, path(transaction, "commit"), body, left);
                if (!(CommitReply.of(reply, this::decision) instanceof CommitReply.Committed committed)) {
                    LOG.debug(
                            "Could not determine whether a commit is complete, transaction={}, reply={}",
                            transaction,
                            reply);
                    turn++;
                } else if (committed.carriedOut()) {
                    return List.of();
                } else if (reply instanceof RequestResult.Answered answered) {
                    unconfirmed = unconfirmed(tree(answered.body()).path("branches"), unconfirmed);
                }
                pause(reply, end);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return unconfirmed;
    }

    private static List<String> unconfirmed(JsonValue branches, List<String> before) {
        List<String> open = branches.valueStream()
                .filter(branch -> !List.of("committed", "read-only")
                        .contains(branch.path("state").asString("")))
                .map(branch -> branch.path("participant").asString(""))
                .distinct()
                .toList();
        return open.isEmpty() ? before : open;
    }

    /** Pauses before the next request, because nodes may reject it or be configured not to wait for branches. */
    private static void pause(RequestResult reply, long end) throws InterruptedException {
        Duration away = reply instanceof RequestResult.NotDelivered refused ? refused.away() : Duration.ZERO;
        TimeUnit.NANOSECONDS.sleep(Math.min(Math.max(away.toNanos(), PAUSE.toNanos()), end - System.nanoTime()));
    }

    /** Coordinator versions that predate {@code prepare=on-request} reject the {@code instance} field. */
    private static boolean isRefusedAsUnknown(RequestResult reply, List<BranchRequest> branches) {
        return reply instanceof RequestResult.Answered answered
                && answered.status() == BAD_REQUEST
                && answered.body().contains("instance")
                && branches.stream().anyMatch(branch -> branch.instance() != null);
    }

    /** Requests the decision to abort. */
    public CommitReply abort(TransactionId transaction, String reason, List<BranchRequest> branches, Duration budget) {
        return observed.observe("abort", headers -> abort(transaction, reason, branches, headers, budget));
    }

    private CommitReply abort(
            TransactionId transaction,
            String reason,
            List<BranchRequest> branches,
            Map<String, String> headers,
            Duration budget) {
        String body = json.write(new AbortRequest(reason, branches));
        RequestResult reply = transport.post(path(transaction, "abort"), body, headers, Budget.of(budget));
        if (isRefusedAsUnknown(reply, branches)) {
            String older = json.write(new AbortRequest(
                    reason,
                    branches.stream().map(CoordinatorClient::withoutInstance).toList()));
            reply = transport.post(path(transaction, "abort"), older, headers, Budget.of(budget));
        } else if (!branches.isEmpty()
                && reply instanceof RequestResult.Answered answered
                && answered.status() == TOO_LARGE) {
            // The list and the enlisted branches exceed the limit together. Recovery rolls back the listed ones.
            return abort(transaction, reason, List.of(), headers, budget);
        }
        return CommitReply.of(reply, this::decision);
    }

    private static BranchRequest withoutInstance(BranchRequest branch) {
        return new BranchRequest(branch.branch(), branch.participant(), branch.vote(), branch.callback());
    }

    private static String path(TransactionId transaction, String call) {
        return "/v1/transactions/" + transaction + "/" + call;
    }

    private DecisionAnswer decision(RequestResult.Answered answer) {
        JsonValue body = tree(answer.body());
        return new DecisionAnswer(
                answer.status(),
                body.path("type").asString(""),
                body.path("status").asString(""),
                body.path("reason").asString(""),
                body.path("detail").asString(""));
    }

    private JsonValue tree(String body) {
        try {
            return json.tree(body);
        } catch (JsonException e) {
            LOG.debug("A coordinator's response is not JSON", e);
            return JsonValue.MISSING;
        }
    }

    /**
     * Queries the outcomes of prepared branches, omitting the participant name for older coordinators. Returns empty if
     * no coordinator gave a usable response.
     */
    public Optional<OutcomesResponse> outcomes(List<Inquiry> inquiries, Duration budget) {
        String body = json.write(new OutcomesRequest(inquiries));
        String older = json.write(new OutcomesRequest(
                inquiries.stream().map(Inquiry::withoutParticipant).toList()));
        if (transport.sendEither("/v1/outcomes", body, older, budget) instanceof RequestResult.Answered answered
                && answered.status() == OK) {
            try {
                return Optional.of(json.read(answered.body(), OutcomesResponse.class));
            } catch (JsonException e) {
                LOG.warn("A coordinator's response about branches in doubt is malformed", e);
            }
        }
        return Optional.empty();
    }

    /**
     * Registers an instance or renews its lease.
     *
     * @param cluster the id of the cluster whose decisions this participant accepts
     */
    public LeaseReply renew(
            String cluster, ParticipantName participant, String instance, LeaseRequest lease, Duration budget) {
        RequestResult reply = transport.send("PUT", path(participant, instance), json.write(lease), budget);
        if (!(reply instanceof RequestResult.Answered answered)) {
            return LeaseReply.failed(reply.toString(), LeaseReply.Kind.UNREACHABLE);
        }
        if (answered.status() != OK) {
            return refusal(decision(answered));
        }
        JsonValue body = tree(answered.body());
        // Prefer the leader: any node can serve a request, but the leader does not have to forward it.
        transport.lead(body.path("leader").asString(""));
        String foreign = foreign(cluster, body.path("cluster").asString(cluster));
        Duration closedFor = duration(body.path("closedFor").asString(""));
        return foreign == null && body.hasNonNull("channel")
                ? new LeaseReply(null, closedFor, LeaseReply.Kind.POLLING)
                : new LeaseReply(foreign, closedFor);
    }

    private static LeaseReply refusal(DecisionAnswer problem) {
        String slug = ProblemType.slugOf(problem.type());
        String text = problem.status() + " " + slug + ": " + problem.detail();
        return switch (slug) {
            case "invalid-request" -> LeaseReply.failed(text, LeaseReply.Kind.UNSUPPORTED);
            case "database-conflict" -> LeaseReply.failed(text, LeaseReply.Kind.CONFLICT);
            case "url-not-allowed" ->
                LeaseReply.failed(
                        text
                                + " The URL comes from concordat.participant.url, or else from the server's address and port.",
                        LeaseReply.Kind.REFUSED);
            case "unauthenticated", "forbidden" ->
                LeaseReply.failed(
                        text + " Set concordat.coordinator.token to the token of this participant.",
                        LeaseReply.Kind.REFUSED);
            default -> LeaseReply.failed(text, LeaseReply.Kind.REFUSED);
        };
    }

    /** Returns the cluster's id and whether it decides new transactions; empty if no node gave a usable response. */
    public Optional<ClusterState> state(Duration budget) {
        if (!(transport.send("GET", "/v1/cluster", null, budget) instanceof RequestResult.Answered answered)
                || answered.status() != OK) {
            return Optional.empty();
        }
        JsonValue body = tree(answered.body());
        String id = body.path("cluster").asString("");
        boolean decides =
                !isClosed(body.path("lostUntil").asString("")) && (body.hasNonNull("leader") || servesReads(budget));
        return body.hasNonNull("members")
                ? Optional.of(new ClusterState(id.isEmpty() ? null : id, decides))
                : Optional.empty();
    }

    private static boolean isClosed(String lostUntil) {
        try {
            return !lostUntil.isEmpty() && Instant.parse(lostUntil).isAfter(Instant.now());
        } catch (DateTimeParseException e) {
            LOG.debug("A coordinator returned a malformed time", e);
            return false;
        }
    }

    /** A node without a leader may be cut off from a working majority. It rejects this read, which then goes to the other nodes. */
    private boolean servesReads(Duration budget) {
        TransactionId unknown = TransactionId.of(System.currentTimeMillis(), new byte[TransactionId.RANDOM_BYTES]);
        return transport.send("GET", "/v1/transactions/" + unknown, null, budget)
                        instanceof RequestResult.Answered answered
                && answered.status() == NOT_FOUND;
    }

    /** Returns the base URLs of the nodes that are currently known. */
    public List<URI> urls() {
        return transport.urls();
    }

    /** Returns a client for locks and deadlock detection, which shares this one's connections. */
    public LockClient locks() {
        return new LockClient(transport);
    }

    /** Returns a client for long polls, which shares this one's connections and preferred node. */
    public PollClient polls() {
        return new PollClient(transport);
    }

    /**
     * Returns the problem if the cluster ids differ, or else null. An older coordinator does not report its cluster.
     */
    private static @Nullable String foreign(String own, String theirs) {
        return own.equals(theirs)
                ? null
                : "the coordinators are cluster '" + theirs + "', but this service only accepts decisions of cluster '"
                        + own + "': set concordat.cluster-id to the same value on both sides";
    }

    private static Duration duration(String text) {
        try {
            return text.isEmpty() ? Duration.ZERO : Duration.parse(text);
        } catch (DateTimeParseException e) {
            LOG.debug("A coordinator returned a malformed duration", e);
            return Duration.ZERO;
        }
    }

    /** Returns the URLs of a participant's running instances by name; empty if no coordinator responds. */
    public Map<String, String> instances(ParticipantName participant, Duration budget) {
        return listed(participant, budget).map(CoordinatorClient::instances).orElseGet(Map::of);
    }

    /**
     * Returns the outstanding work of a participant; empty if no coordinator responds, or none knows the participant.
     */
    public Optional<Backlog> backlog(ParticipantName participant, Duration budget) {
        return listed(participant, budget)
                .map(one ->
                        new Backlog(one.path("inDoubt").asInt(0), instances(one).keySet()));
    }

    private Optional<JsonValue> listed(ParticipantName participant, Duration budget) {
        return transport.send("GET", "/v1/participants", null, budget) instanceof RequestResult.Answered answered
                        && answered.status() == OK
                ? tree(answered.body())
                        .path("participants")
                        .valueStream()
                        .filter(one -> one.path("participant").asString("").equals(participant.value()))
                        .findFirst()
                : Optional.empty();
    }

    private static Map<String, String> instances(JsonValue participant) {
        Map<String, String> found = new LinkedHashMap<>();
        for (JsonValue instance : participant.path("instances")) {
            if (instance.path("up").asBoolean(false)) {
                found.put(
                        instance.path("instance").asString(""),
                        instance.path("url").asString(""));
            }
        }
        return found;
    }

    /** Deregisters an instance. Makes at most one attempt per node, because the lease expires anyway. */
    public void leave(ParticipantName participant, String instance, Duration budget) {
        transport.send("DELETE", path(participant, instance), null, budget);
    }

    private static String path(ParticipantName participant, String instance) {
        return "/v1/participants/" + participant + "/instances/" + URLEncoder.encode(instance, StandardCharsets.UTF_8);
    }
}
