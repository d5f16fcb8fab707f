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
    private static final String AGENT = "concordat-starter";

    private static final Map<String, String> AWAITING = Map.of(AwaitHeader.NAME, AwaitHeader.COMPLETION);

    /** The time needed for a decision and the subsequent wait for the branches. */
    private static final Duration ENOUGH = AwaitHeader.LONGEST.multipliedBy(2);

    private final CoordinatorSettings settings;
    private final Connections connections;
    private final BlockingConnections blocking;
    private final ClientThreads threads = new ClientThreads();
    private final HedgeBudget hedges = new HedgeBudget();
    private final AtomicReference<@Nullable Endpoint> preferred = new AtomicReference<>();
    private final NodeList list;
    private final OlderNodes older = new OlderNodes(System::nanoTime);
    private final LeaderHint leaderHint = new LeaderHint(System::nanoTime);
    private final Map<Endpoint, CommitGroups> groups = new ConcurrentHashMap<>();
    private final ClusterCheck cluster;
    private volatile Runnable onPreferred = () -> {};

    CoordinatorTransport(CoordinatorSettings settings) {
        this(settings, InetAddress::getAllByName);
    }

    CoordinatorTransport(CoordinatorSettings settings, NodeLookup.Resolver dns) {
        this.settings = settings;
        this.connections = new Connections(settings);
        this.blocking = new BlockingConnections(settings);
        this.list = new NodeList(settings.nodes(), dns, this::admit, System::nanoTime);
        this.cluster = new ClusterCheck(
                list::get,
                settings.nodes().origin(),
                (node, timeout) -> exchange(node, request("GET", "/v1/cluster", null, node, timeout)),
                System::nanoTime,
                ClusterCheck.CONFIRMATION);
        list.start();
    }

    /** Selects the nodes to use after a lookup, and releases what was kept for those that are gone. */
    private List<Endpoint> admit(List<Endpoint> used, List<Endpoint> found) {
        if (used.isEmpty()) {
            return found;
        }
        List<Endpoint> both = Stream.concat(used.stream(), found.stream()).toList();
        groups.keySet().retainAll(both);
        connections.retain(both);
        return cluster.admit(used, found);
    }

    ClusterCheck cluster() {
        return cluster;
    }

    /** Returns the URLs of the current nodes. */
    List<URI> urls() {
        return list.get().stream().map(Endpoint::url).distinct().toList();
    }

    /** Returns the node that is {@code turn} places after the preferred one; null if none has been found yet. */
    private @Nullable Endpoint node(int turn) {
        List<Endpoint> nodes = list.get();
        return nodes.isEmpty() ? null : nodes.get((first(nodes) + turn) % nodes.size());
    }

    private int first(List<Endpoint> nodes) {
        Endpoint node = preferred.get();
        return node == null ? 0 : Math.max(0, nodes.indexOf(node));
    }

    private String noNodes() {
        return "no coordinator has been found by " + settings.nodes().origin();
    }

    private CommitGroups groups(Endpoint node) {
        return groups.computeIfAbsent(
                node,
                same -> new CommitGroups(
                        System::nanoTime,
                        (path, body, timeout) -> attempt(node, commit(path, body, Map.of(), node, timeout)),
                        threads::later));
    }

    /** Prefers the node with this URL from now on, if it is in the list. */
    void lead(String url) {
        if (leaderHint.isNews(url)) {
            list.get().stream().filter(node -> node.isAt(url)).findFirst().ifPresent(preferred::set);
            onPreferred.run();
        }
    }

    /** Sets the listener that runs when the coordinators report a new leader, or requests move to another node. */
    void onPreferred(Runnable listener) {
        onPreferred = listener;
    }

    /** Returns the number of nodes, at least one. */
    int nodes() {
        return Math.max(1, list.get().size());
    }

    /**
     * Posts to one node, once, on the calling thread.
     *
     * @param turn 0 for the preferred node, 1 for the next
     */
    BlockingConnections.Response sendOnce(int turn, String path, byte[] body, Duration timeout) throws IOException {
        String refusal = cluster.refusal();
        if (refusal != null) {
            throw new IOException(refusal);
        }
        Endpoint node = node(turn);
        if (node == null) {
            throw new IOException(noNodes());
        }
        BlockingConnections.Response response =
                blocking.post(node, request("POST", path, "", node, timeout), body, timeout);
        if (response.leader() != null) {
            lead(response.leader());
        }
        return response;
    }

    /** Ends the calls of {@link #sendOnce} that are in progress. */
    void abortBlocking() {
        blocking.abort();
    }

    RequestResult send(String method, String path, @Nullable String body, Duration budget) {
        return send((node, timeout) -> attempt(node, request(method, path, body, node, timeout)), Budget.of(budget));
    }

    /** Posts a request with additional headers. */
    RequestResult post(String path, String body, Map<String, String> headers, Budget budget) {
        return send(
                (node, timeout) -> attempt(node, with(headers, request("POST", path, body, node, timeout))), budget);
    }

    /** Posts a commit that needs a voting round first. */
    RequestResult commit(String path, String body, Map<String, String> headers, Budget budget) {
        return send((node, timeout) -> attempt(node, commit(path, body, headers, node, timeout)), budget);
    }

    /**
     * Posts a commit that has all its votes, alone or in a batch.
     *
     * @param await false if the caller commits all branches itself and needs only the decision
     */
    RequestResult commit(
            GroupedCommit commit, String path, String body, Map<String, String> headers, Budget budget, boolean await) {
        return send(
                (node, timeout) -> groups(node)
                        .ask(
                                commit,
                                new CommitGroups.Alone(
                                        body.length(),
                                        timeout,
                                        () -> attempt(
                                                node,
                                                await
                                                        ? commit(path, body, headers, node, timeout)
                                                        : with(headers, request("POST", path, body, node, timeout))))),
                budget);
    }

    /**
     * Posts an already decided commit once, and returns any response. The request is not hedged, because a node that
     * waits for branches is expected to be slow.
     *
     * @param turn 0 for the preferred node, 1 for the next
     * @throws InterruptedException if the thread was interrupted
     */
    RequestResult awaitBranches(int turn, String path, String body, Duration limit) throws InterruptedException {
        return sendAndWait(turn, "POST", path, AWAITING, body, limit);
    }

    /** Sends a request that may take long to one node, once. An interrupt closes its connection. */
    RequestResult sendAndWait(
            int turn, String method, String path, Map<String, String> headers, String body, Duration limit)
            throws InterruptedException {
        Endpoint node = node(turn);
        if (node == null) {
            return new RequestResult.NotDelivered(noNodes());
        }
        CompletableFuture<RequestResult> answer =
                attempt(node, with(headers, request(method, path, body, node, limit)));
        try {
            return answer.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return new RequestResult.Lost("stopped waiting for the response: " + e);
        } finally {
            answer.cancel(true);
        }
    }

    /** Builds a commit request that also waits for the branches, unless the response might then exceed the timeout. */
    private HttpRequest commit(String path, String body, Map<String, String> headers, Endpoint node, Duration timeout) {
        HttpRequest request = with(headers, request("POST", path, body, node, timeout));
        return settings.awaitsCompletion() && timeout.compareTo(ENOUGH) > 0 ? with(AWAITING, request) : request;
    }

    private static HttpRequest with(Map<String, String> headers, HttpRequest request) {
        if (headers.isEmpty()) {
            return request;
        }
        HttpRequest.Builder more = HttpRequest.newBuilder(request, (name, value) -> true);
        headers.forEach(more::setHeader);
        return more.build();
    }

    /** Posts {@code body}, or {@code bodyForOlder} to nodes of an older version that reject it. */
    RequestResult sendEither(String path, String body, String bodyForOlder, Duration budget) {
        return send(
                (node, timeout) -> {
                    Supplier<CompletableFuture<RequestResult>> plainly =
                            () -> attempt(node, request("POST", path, bodyForOlder, node, timeout));
                    return older.contains(node)
                            ? plainly.get()
                            : older.ask(node, attempt(node, request("POST", path, body, node, timeout)), plainly);
                },
                Budget.of(budget));
    }

    private interface Attempt {
        CompletableFuture<RequestResult> at(Endpoint node, Duration timeout);
    }

    private RequestResult send(Attempt attempt, Budget budget) {
        List<Endpoint> nodes = list.get();
        int count = Math.max(1, nodes.size());
        int first = first(nodes);
        return new Exchange(new Rotation(attempt, count, first), settings.timeouts(count), hedges, first, budget).run();
    }

    /** Maps the positions in one request's plan to the nodes that are current at each attempt. */
    private final class Rotation implements Nodes {

        private final Attempt attempt;
        private final @Nullable Endpoint[] tried;
        private int next;

        Rotation(Attempt attempt, int count, int first) {
            this.attempt = attempt;
            this.tried = new Endpoint[count];
            this.next = first;
        }

        @Override
        public CompletableFuture<RequestResult> ask(int position, Duration timeout) {
            List<Endpoint> nodes = list.get();
            if (nodes.isEmpty()) {
                return CompletableFuture.completedFuture(new RequestResult.NotDelivered(noNodes()));
            }
            Endpoint node = nodes.get(next++ % nodes.size());
            tried[position] = node;
            return attempt.at(node, timeout);
        }

        @Override
        public void prefer(int from, int to) {
            if (from == to) {
                return;
            }
            Endpoint before = preferred.get();
            Endpoint after = tried[to] == null ? node(1) : tried[to];
            if (Objects.equals(node(0), tried[from]) && preferred.compareAndSet(before, after)) {
                onPreferred.run();
            }
        }
    }

    private HttpRequest request(String method, String path, @Nullable String body, Endpoint node, Duration timeout) {
        HttpRequest.Builder request = HttpRequest.newBuilder(node.uri(path))
                .timeout(timeout)
                .header("User-Agent", AGENT)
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
        String refusal = cluster.refusal();
        return refusal == null
                ? exchange(node, request)
                : CompletableFuture.completedFuture(new RequestResult.NotDelivered(refusal));
    }

    private CompletableFuture<RequestResult> exchange(Endpoint node, HttpRequest request) {
        HttpClient client = connections.client(node);
        // The future of sendAsync completes in the common pool, regardless of the client's executor.
        CompletableFuture<HttpResponse<String>> call =
                threads.call(() -> client.send(request, headers -> new BoundedBody()));
        CompletableFuture<RequestResult> reply = call.handle(
                (response, failure) -> failure == null ? read(request, response) : lost(request, unwrapped(failure)));
        // A response that cannot be read, for any reason, counts as lost.
        reply = reply.exceptionally(failure -> lost(request, unwrapped(failure)));
        // Canceling the reply cancels the HTTP call.
        var unused = reply.whenComplete((answer, failure) -> call.cancel(true));
        return reply;
    }

    private RequestResult read(HttpRequest request, HttpResponse<String> response) {
        response.headers().firstValue(LeaderHeader.NAME).ifPresent(this::lead);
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

    private static RequestResult lost(HttpRequest request, Throwable failure) {
        if (failure instanceof SSLHandshakeException) {
            // A server that did not complete the handshake has not read the request.
            return new RequestResult.NotDelivered("no TLS connection to " + request.uri() + ": "
                    + TlsFailure.reason(failure, "concordat.coordinator.ssl-bundle"));
        }
        return failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException
                ? new RequestResult.NotDelivered("no connection to " + request.uri())
                : new RequestResult.Lost("no response from " + request.uri() + ": " + failure);
    }

    private static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
