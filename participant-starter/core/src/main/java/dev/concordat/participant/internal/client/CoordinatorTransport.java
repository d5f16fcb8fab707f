package dev.concordat.participant.internal.client;

import dev.concordat.participant.internal.request.HedgeBudget;
import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.LeaderHeader;
import dev.concordat.protocol.TlsFailure;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the coordinators with failover. A request starts at the last node that worked, moves to the next
 * with the same body if a response is lost, and is hedged to the next if a node is slow. It pauses after each round
 * over the nodes, and ends when its budget is used up. Every request of the contract is idempotent. Thread-safe.
 */
final class CoordinatorTransport {

    /** Without this user agent, coordinators assume an older starter that knows only the old problem types. */
    private static final String USER_AGENT = "concordat-starter";

    private static final Map<String, String> AWAIT_HEADERS = Map.of(AwaitHeader.NAME, AwaitHeader.COMPLETION);

    /** The time needed for a decision and the subsequent wait for the branches. */
    private static final Duration MIN_AWAIT_TIMEOUT = AwaitHeader.LONGEST.multipliedBy(2);

    private final CoordinatorSettings settings;
    private final HttpClientCache httpClientCache;
    private final BlockingConnections blocking;
    private final ClientThreads threads = new ClientThreads();
    private final HedgeBudget hedges = new HedgeBudget();
    private final AtomicReference<@Nullable Endpoint> preferred = new AtomicReference<>();
    private final NodeList nodeList;
    private final LegacyNodes legacyNodes = new LegacyNodes(System::nanoTime);
    private final LeaderHint leaderHint = new LeaderHint(System::nanoTime);
    private final Map<Endpoint, CommitGroups> groups = new ConcurrentHashMap<>();
    private final ClusterCheck clusterCheck;
    private volatile Runnable preferredNodeListener = () -> {};

    CoordinatorTransport(CoordinatorSettings settings) {
        this(settings, InetAddress::getAllByName);
    }

    CoordinatorTransport(CoordinatorSettings settings, NodeLookup.Resolver dns) {
        this.settings = settings;
        this.httpClientCache = new HttpClientCache(settings);
        this.blocking = new BlockingConnections(settings);
        this.nodeList = new NodeList(settings.nodes(), dns, this::admit, System::nanoTime);
        this.clusterCheck = new ClusterCheck(
                nodeList::get,
                settings.nodes().origin(),
                (node, timeout) -> exchange(node, request("GET", "/v1/cluster", null, node, timeout)),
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
        groups.keySet().retainAll(retained);
        httpClientCache.retain(retained);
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

    private CommitGroups groups(Endpoint node) {
        return groups.computeIfAbsent(
                node,
                unused -> new CommitGroups(
                        System::nanoTime,
                        (path, body, timeout) -> attempt(node, commitRequest(path, body, Map.of(), node, timeout)),
                        threads::schedule));
    }

    /** Prefers the node with this URL from now on, if it is in the list. */
    void preferLeader(String url) {
        if (leaderHint.shouldSwitchTo(url)) {
            nodeList.get().stream().filter(node -> node.hasUrl(url)).findFirst().ifPresent(preferred::set);
            preferredNodeListener.run();
        }
    }

    /** Sets the listener that runs when the coordinators report a new leader, or requests move to another node. */
    void setPreferredNodeListener(Runnable listener) {
        preferredNodeListener = listener;
    }

    /** Returns the number of nodes, at least one. */
    int nodeCount() {
        return Math.max(1, nodeList.get().size());
    }

    /**
     * Posts to one node, once, on the calling thread.
     *
     * @param nodeOffset 0 for the preferred node, 1 for the next
     */
    BlockingConnections.Response sendOnce(int nodeOffset, String path, byte[] body, Duration timeout)
            throws IOException {
        String refusal = clusterCheck.refusal();
        if (refusal != null) {
            throw new IOException(refusal);
        }
        Endpoint node = node(nodeOffset);
        if (node == null) {
            throw new IOException(noNodesMessage());
        }
        BlockingConnections.Response response =
                blocking.post(node, request("POST", path, "", node, timeout), body, timeout);
        if (response.leader() != null) {
            preferLeader(response.leader());
        }
        return response;
    }

    /** Ends the calls of {@link #sendOnce} that are in progress. */
    void abortBlocking() {
        blocking.abort();
    }

    RequestResult send(String method, String path, @Nullable String body, Duration budget) {
        return send(
                (node, timeout) -> attempt(node, request(method, path, body, node, timeout)), RequestBudget.of(budget));
    }

    /** Posts a request with additional headers. */
    RequestResult post(String path, String body, Map<String, String> headers, RequestBudget requestBudget) {
        return send(
                (node, timeout) -> attempt(node, withHeaders(headers, request("POST", path, body, node, timeout))),
                requestBudget);
    }

    /** Posts a commit that needs a voting round first. */
    RequestResult commit(String path, String body, Map<String, String> headers, RequestBudget requestBudget) {
        return send((node, timeout) -> attempt(node, commitRequest(path, body, headers, node, timeout)), requestBudget);
    }

    /**
     * Posts a commit that has all its votes, alone or in a batch.
     *
     * @param await false if the caller commits all branches itself and needs only the decision
     */
    RequestResult commit(
            GroupedCommit commit,
            String path,
            String body,
            Map<String, String> headers,
            RequestBudget requestBudget,
            boolean await) {
        return send(
                (node, timeout) -> groups(node)
                        .submit(
                                commit,
                                new CommitGroups.SingleRequest(
                                        body.length(),
                                        timeout,
                                        () -> attempt(
                                                node,
                                                await
                                                        ? commitRequest(path, body, headers, node, timeout)
                                                        : withHeaders(
                                                                headers, request("POST", path, body, node, timeout))))),
                requestBudget);
    }

    /**
     * Posts an already decided commit once, and returns any response. The request is not hedged, because a node that
     * waits for branches is expected to be slow.
     *
     * @param nodeOffset 0 for the preferred node, 1 for the next
     * @throws InterruptedException if the thread was interrupted
     */
    RequestResult awaitBranches(int nodeOffset, String path, String body, Duration limit) throws InterruptedException {
        return sendAndWait(nodeOffset, "POST", path, AWAIT_HEADERS, body, limit);
    }

    /** Sends a request that may take long to one node, once. An interrupt closes its connection. */
    RequestResult sendAndWait(
            int nodeOffset, String method, String path, Map<String, String> headers, String body, Duration limit)
            throws InterruptedException {
        Endpoint node = node(nodeOffset);
        if (node == null) {
            return new RequestResult.NotDelivered(noNodesMessage());
        }
        CompletableFuture<RequestResult> response =
                attempt(node, withHeaders(headers, request(method, path, body, node, limit)));
        try {
            return response.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return new RequestResult.Lost("stopped waiting for the response: " + e);
        } finally {
            response.cancel(true);
        }
    }

    /** Builds a commit request that also waits for the branches, unless the response might then exceed the timeout. */
    private HttpRequest commitRequest(
            String path, String body, Map<String, String> headers, Endpoint node, Duration timeout) {
        HttpRequest request = withHeaders(headers, request("POST", path, body, node, timeout));
        return settings.awaitsCompletion() && timeout.compareTo(MIN_AWAIT_TIMEOUT) > 0
                ? withHeaders(AWAIT_HEADERS, request)
                : request;
    }

    private static HttpRequest withHeaders(Map<String, String> headers, HttpRequest request) {
        if (headers.isEmpty()) {
            return request;
        }
        HttpRequest.Builder builder = HttpRequest.newBuilder(request, (name, value) -> true);
        headers.forEach(builder::setHeader);
        return builder.build();
    }

    /** Posts {@code body}, or {@code legacyBody} to nodes of an older version that reject it. */
    RequestResult sendWithFallback(String path, String body, String legacyBody, Duration budget) {
        return send(
                (node, timeout) -> {
                    Supplier<CompletableFuture<RequestResult>> fallback =
                            () -> attempt(node, request("POST", path, legacyBody, node, timeout));
                    return legacyNodes.contains(node)
                            ? fallback.get()
                            : legacyNodes.withFallback(
                                    node, attempt(node, request("POST", path, body, node, timeout)), fallback);
                },
                RequestBudget.of(budget));
    }

    private interface Attempt {
        CompletableFuture<RequestResult> sendTo(Endpoint node, Duration timeout);
    }

    private RequestResult send(Attempt attempt, RequestBudget requestBudget) {
        List<Endpoint> nodes = nodeList.get();
        int count = Math.max(1, nodes.size());
        int first = preferredIndex(nodes);
        return new RequestRunner(
                        new Rotation(attempt, count, first), settings.timeouts(count), hedges, first, requestBudget)
                .run();
    }

    /** Maps the positions in one request's plan to the nodes that are current at each attempt. */
    private final class Rotation implements NodeSender {

        private final Attempt attempt;
        private final @Nullable Endpoint[] tried;
        private int next;

        Rotation(Attempt attempt, int count, int first) {
            this.attempt = attempt;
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
            return attempt.sendTo(node, timeout);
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

    private HttpRequest request(String method, String path, @Nullable String body, Endpoint node, Duration timeout) {
        HttpRequest.Builder request = HttpRequest.newBuilder(node.uri(path))
                .timeout(timeout)
                .header("User-Agent", USER_AGENT)
                .header("Accept", "application/json, application/problem+json");
        if (settings.token() != null) {
            request.header("Authorization", "Bearer " + settings.token().get());
        }
        if (body == null) {
            return request.method(method, BodyPublishers.noBody()).build();
        }
        return request.header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(body))
                .build();
    }

    private CompletableFuture<RequestResult> attempt(Endpoint node, HttpRequest request) {
        String refusal = clusterCheck.refusal();
        return refusal == null
                ? exchange(node, request)
                : CompletableFuture.completedFuture(new RequestResult.NotDelivered(refusal));
    }

    private CompletableFuture<RequestResult> exchange(Endpoint node, HttpRequest request) {
        HttpClient client = httpClientCache.client(node);
        // The future of sendAsync completes in the common pool, regardless of the client's executor.
        CompletableFuture<HttpResponse<String>> call =
                threads.call(() -> client.send(request, headers -> new BoundedBody()));
        CompletableFuture<RequestResult> reply = call.handle((response, failure) ->
                failure == null ? read(request, response) : failureResult(request, unwrap(failure)));
        // A response that cannot be read, for any reason, counts as lost.
        reply = reply.exceptionally(failure -> failureResult(request, unwrap(failure)));
        // Canceling the reply cancels the HTTP call.
        var unused = reply.whenComplete((result, failure) -> call.cancel(true));
        return reply;
    }

    private RequestResult read(HttpRequest request, HttpResponse<String> response) {
        response.headers().firstValue(LeaderHeader.NAME).ifPresent(this::preferLeader);
        return RequestResult.of(
                response.statusCode(),
                ProblemBody.typeOf(response),
                response.body(),
                request.uri().toString(),
                retryAfter(response));
    }

    /** Coordinators send a number of seconds, at most ten. Other formats of the header are ignored. */
    private static Duration retryAfter(HttpResponse<String> response) {
        return response.headers()
                .firstValue("Retry-After")
                .filter(seconds -> seconds.matches("\\d{1,2}"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
                .orElse(Duration.ZERO);
    }

    private static RequestResult failureResult(HttpRequest request, Throwable failure) {
        if (failure instanceof SSLHandshakeException) {
            // A server that did not complete the handshake has not read the request.
            return new RequestResult.NotDelivered("no TLS connection to " + request.uri() + ": "
                    + TlsFailure.reason(failure, "concordat.coordinator.ssl-bundle"));
        }
        return failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException
                ? new RequestResult.NotDelivered("no connection to " + request.uri())
                : new RequestResult.Lost("no response from " + request.uri() + ": " + failure);
    }

    private static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
