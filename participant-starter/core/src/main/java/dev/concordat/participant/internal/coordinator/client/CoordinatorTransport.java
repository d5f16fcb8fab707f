package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.CommitBatchPlan;
import dev.concordat.participant.internal.coordinator.request.HedgeBudget;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.participant.internal.support.OwnRequests;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.LeaderHeader;
import dev.concordat.protocol.internal.OriginHeader;
import dev.concordat.protocol.internal.StarterAgent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the coordinators with failover. A request starts at the last node that worked, moves to the next
 * with the same body if a response is lost, and is hedged to the next if a node is slow. It pauses after each round
 * over the nodes, and ends when its budget is used up. Every request of the contract is idempotent. Thread-safe.
 */
public final class CoordinatorTransport {

    private final CoordinatorSettings settings;
    private final NodeConnections connections;
    private final ClientThreads threads = new ClientThreads();
    private final HedgeBudget hedges = new HedgeBudget();
    private final AtomicReference<@Nullable Endpoint> preferred = new AtomicReference<>();
    private final NodeList nodeList;
    private final LeaderHint leaderHint = new LeaderHint(System::nanoTime);
    private final Map<BatchKey, CommitBatcher> batchers = new ConcurrentHashMap<>();
    private final ClusterCheck clusterCheck;
    private volatile Runnable preferredNodeListener = () -> {};

    /** Commits share a batch only if they need the same headers. Those with all their votes wait for no other's votes. */
    private record BatchKey(Endpoint node, CommitMode mode, boolean needsVotes) {}

    CoordinatorTransport(CoordinatorSettings settings) {
        this(settings, InetAddress::getAllByName);
    }

    CoordinatorTransport(CoordinatorSettings settings, NodeLookup.Resolver jvm) {
        this.settings = settings;
        NodeResolver dns = new NodeResolver(jvm, System::nanoTime);
        this.connections = new NodeConnections(settings, threads, dns);
        this.nodeList = new NodeList(settings.nodes(), dns, this::admit, System::nanoTime);
        this.clusterCheck = new ClusterCheck(
                nodeList::get,
                settings.nodes().origin(),
                (node, timeout) ->
                        exchange(request("GET", "/v1/cluster", null, Map.of(), node, timeout), Duration.ZERO),
                System::nanoTime,
                ClusterCheck.CONFIRMATION);
        nodeList.start();
    }

    /** Selects the nodes to use after a lookup, and releases what was kept for those that are gone. */
    private List<Endpoint> admit(List<Endpoint> used, List<Endpoint> found) {
        if (used.isEmpty()) {
            return found;
        }
        List<Endpoint> retained = Stream.concat(used.stream(), found.stream()).toList();
        batchers.keySet().removeIf(key -> !retained.contains(key.node()));
        return clusterCheck.admit(used, found);
    }

    ClusterCheck clusterCheck() {
        return clusterCheck;
    }

    /** Returns the URLs of the current nodes. */
    List<URI> urls() {
        return nodeList.get().stream().map(Endpoint::url).distinct().toList();
    }

    /** Returns the node that is {@code nodeOffset} places after the preferred one; null if none has been found yet. */
    private @Nullable Endpoint node(int nodeOffset) {
        List<Endpoint> nodes = nodeList.get();
        return nodes.isEmpty() ? null : nodes.get((preferredIndex(nodes) + nodeOffset) % nodes.size());
    }

    private int preferredIndex(List<Endpoint> nodes) {
        Endpoint node = preferred.get();
        return node == null ? 0 : Math.max(0, nodes.indexOf(node));
    }

    private String noNodesMessage() {
        return "no coordinator has been found by " + settings.nodes().origin();
    }

    private CommitBatcher batcherFor(Endpoint node, CommitMode mode, boolean needsVotes) {
        return batchers.computeIfAbsent(
                new BatchKey(node, mode, needsVotes),
                unused -> new CommitBatcher(
                        CommitBatchPlan.maxInFlight(needsVotes),
                        System::nanoTime,
                        (path, body, headers, timeout) -> attempt(
                                request("POST", path, body, mode.headers(headers, timeout), node, timeout),
                                Duration.ZERO),
                        threads::schedule));
    }

    /** Prefers the node with this URL or its address from now on, if it is in the list. */
    void preferLeader(String url) {
        if (leaderHint.shouldSwitchTo(url)) {
            nodeList.get().stream()
                    .filter(node -> node.hasUrl(url))
                    .findFirst()
                    .ifPresentOrElse(
                            preferred::set,
                            () -> nodeList.findByAddress(url, node -> {
                                preferred.set(node);
                                preferredNodeListener.run();
                            }));
            preferredNodeListener.run();
        }
    }

    /** Sets the listener that runs when the coordinators report a new leader, or requests move to another node. */
    void setPreferredNodeListener(Runnable listener) {
        preferredNodeListener = listener;
    }

    /** Returns the number of nodes, at least one. */
    public int nodeCount() {
        return Math.max(1, nodeList.get().size());
    }

    /** Posts once, on the calling thread. {@code nodeOffset} is 0 for the preferred node, and 1 for the next. */
    NodeResponse sendOnce(int nodeOffset, String path, Map<String, String> headers, String body, Duration timeout)
            throws IOException {
        String refusal = clusterCheck.refusal();
        if (refusal != null) {
            throw new IOException(refusal);
        }
        Endpoint node = node(nodeOffset);
        if (node == null) {
            throw new IOException(noNodesMessage());
        }
        NodeResponse response = new HttpCall(connections, request("POST", path, body, headers, node, timeout)).finish();
        preferLeader(response.header(LeaderHeader.NAME));
        return response;
    }

    public RequestResult send(String method, String path, @Nullable String body, Duration budget) {
        return send(method, path, body, Map.of(), budget);
    }

    /** Sends a request with additional headers. */
    public RequestResult send(
            String method, String path, @Nullable String body, Map<String, String> headers, Duration budget) {
        return send(
                (node, timeout, inlineWait) -> attempt(request(method, path, body, headers, node, timeout), inlineWait),
                RequestBudget.of(budget));
    }

    /** Sends a request without a body on another thread, and ignores its result. */
    public void sendInBackground(String method, String path, Duration budget) {
        var unused = threads.call(() -> send(method, path, null, budget));
    }

    /** Posts on another thread, and ignores the result. */
    void postInBackground(String path, String body, Duration budget) {
        var unused = threads.call(() -> send("POST", path, body, budget));
    }

    /** Posts once to each node on other threads, and passes each result to {@code onResult}. */
    void broadcast(String path, String body, Duration timeout, Consumer<RequestResult> onResult) {
        for (Endpoint node : nodeList.get()) {
            var unused = attempt(request("POST", path, body, Map.of(), node, timeout), Duration.ZERO)
                    .thenAccept(onResult);
        }
    }

    /** Posts a request with additional headers. */
    RequestResult post(String path, String body, Map<String, String> headers, RequestBudget requestBudget) {
        return send(
                (node, timeout, inlineWait) -> attempt(request("POST", path, body, headers, node, timeout), inlineWait),
                requestBudget);
    }

    /** Posts a commit, alone or in a batch. */
    RequestResult commit(
            GroupedCommit commit,
            String path,
            String body,
            Map<String, String> headers,
            RequestBudget requestBudget,
            CommitMode mode) {
        Thread caller = Thread.currentThread();
        return send(
                (node, timeout, inlineWait) -> {
                    // A queued commit is sent by another thread, which must not wait for it.
                    Supplier<CompletableFuture<RequestResult>> sendUnbatched = () -> attempt(
                            request("POST", path, body, mode.headers(headers, timeout), node, timeout),
                            caller.equals(Thread.currentThread()) ? inlineWait : Duration.ZERO);
                    return batcherFor(node, mode, commit.needsVotes())
                            .submit(
                                    commit,
                                    new CommitBatcher.SingleRequest(
                                            body.length(),
                                            headers.getOrDefault(OriginHeader.NAME, ""),
                                            timeout,
                                            sendUnbatched));
                },
                requestBudget);
    }

    /** Sends a request that may take long to one node, once. An interrupt closes its connection. */
    public RequestResult sendAndWait(
            int nodeOffset, String method, String path, Map<String, String> headers, String body, Duration limit)
            throws InterruptedException {
        Endpoint node = node(nodeOffset);
        if (node == null) {
            return new RequestResult.NotDelivered(noNodesMessage());
        }
        CompletableFuture<RequestResult> response =
                attempt(request(method, path, body, headers, node, limit), Duration.ZERO);
        try {
            return response.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return new RequestResult.Lost("stopped waiting for the response: " + e);
        } finally {
            response.cancel(true);
        }
    }

    private interface AttemptSender {
        /** Sends the request, and may wait for the response on the calling thread for as long as {@code inlineWait}. */
        CompletableFuture<RequestResult> sendTo(Endpoint node, Duration timeout, Duration inlineWait);
    }

    private RequestResult send(AttemptSender attemptSender, RequestBudget requestBudget) {
        List<Endpoint> nodes = nodeList.get();
        int count = Math.max(1, nodes.size());
        int first = preferredIndex(nodes);
        return new RequestRunner(
                        new Rotation(attemptSender, count, first),
                        settings.timeouts(count),
                        hedges,
                        first,
                        requestBudget)
                .run();
    }

    /** Maps the positions in one request's plan to the nodes that are current at each attempt. */
    private final class Rotation implements NodeSender {

        private final AttemptSender attemptSender;
        private final @Nullable Endpoint[] tried;
        private int next;
        private boolean started;

        Rotation(AttemptSender attemptSender, int count, int first) {
            this.attemptSender = attemptSender;
            this.tried = new Endpoint[count];
            this.next = first;
        }

        @Override
        public CompletableFuture<RequestResult> send(int position, Duration timeout) {
            List<Endpoint> nodes = nodeList.get();
            if (nodes.isEmpty()) {
                return CompletableFuture.completedFuture(new RequestResult.NotDelivered(noNodesMessage()));
            }
            Endpoint node = nodes.get(next++ % nodes.size());
            tried[position] = node;
            Duration inlineWait = started ? Duration.ZERO : settings.hedgeAfter();
            started = true;
            return attemptSender.sendTo(node, timeout, inlineWait);
        }

        @Override
        public void prefer(int from, int to) {
            if (from == to) {
                return;
            }
            Endpoint before = preferred.get();
            Endpoint after = tried[to] == null ? node(1) : tried[to];
            if (Objects.equals(node(0), tried[from]) && preferred.compareAndSet(before, after)) {
                preferredNodeListener.run();
            }
        }
    }

    private NodeRequest request(
            String method,
            String path,
            @Nullable String body,
            Map<String, String> extraHeaders,
            Endpoint node,
            Duration timeout) {
        Map<String, String> headers = new HashMap<>(extraHeaders);
        headers.put("User-Agent", StarterAgent.NAME);
        headers.put(StarterAgent.PROBLEMS_HEADER, StarterAgent.LOW_DISK_SPACE);
        headers.put("Accept", "application/json, application/problem+json");
        if (settings.token() != null) {
            // The supplier may fetch the token by HTTP, on a thread that is in a transaction.
            try (OwnRequests own = OwnRequests.begin()) {
                headers.put("Authorization", "Bearer " + settings.token().get());
            }
        }
        if (body != null) {
            headers.put("Content-Type", "application/json");
        }
        return new NodeRequest(node, method, node.uri(path), headers, body == null ? "" : body, timeout);
    }

    private CompletableFuture<RequestResult> attempt(NodeRequest request, Duration inlineWait) {
        String refusal = clusterCheck.refusal();
        return refusal == null
                ? exchange(request, inlineWait)
                : CompletableFuture.completedFuture(new RequestResult.NotDelivered(refusal));
    }

    /** Never throws, because {@link CommitBatcher} takes an exception to mean that nothing was sent. */
    private CompletableFuture<RequestResult> exchange(NodeRequest request, Duration inlineWait) {
        HttpCall call = new HttpCall(connections, request);
        try {
            NodeResponse response = call.begin(inlineWait);
            return response == null
                    ? finishAsync(request, call)
                    : CompletableFuture.completedFuture(read(request, response));
        } catch (IOException | RuntimeException | Error e) {
            call.close();
            return CompletableFuture.completedFuture(call.resultOf(e));
        }
    }

    private CompletableFuture<RequestResult> finishAsync(NodeRequest request, HttpCall call) {
        CompletableFuture<RequestResult> running = threads.call(() -> read(request, call.finish()));
        CompletableFuture<RequestResult> reply = running.exceptionally(call::resultOf);
        // Canceling the reply cancels the HTTP call.
        var unused = reply.whenComplete((result, failure) -> {
            running.cancel(true);
            call.close();
        });
        return reply;
    }

    private RequestResult read(NodeRequest request, NodeResponse response) {
        preferLeader(response.header(LeaderHeader.NAME));
        return response.toResult(request.uri());
    }
}
