package dev.concordat.participant.internal.client;

import dev.concordat.participant.internal.request.HedgeBudget;
import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.LeaderHeader;
import dev.concordat.protocol.TlsFailure;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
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
    private final AtomicInteger preferred = new AtomicInteger();
    private final OlderNodes older;
    private final LeaderHint leaderHint = new LeaderHint(System::nanoTime);
    private final List<CommitGroups> groups;
    private final ClusterCheck cluster;
    private volatile Runnable onPreferred = () -> {};

    CoordinatorTransport(CoordinatorSettings settings) {
        this.settings = settings;
        this.older = new OlderNodes(settings.urls().size(), System::nanoTime);
        this.connections = new Connections(settings);
        this.blocking = new BlockingConnections(settings);
        this.groups = IntStream.range(0, settings.urls().size())
                .mapToObj(node -> new CommitGroups(
                        System::nanoTime,
                        (path, body, timeout) -> attempt(commit(path, body, Map.of(), node, timeout)),
                        threads::later))
                .toList();
        this.cluster = new ClusterCheck(
                settings.urls(),
                (node, timeout) -> exchange(request("GET", "/v1/cluster", null, node, timeout)),
                System::nanoTime,
                ClusterCheck.CONFIRMATION);
    }

    ClusterCheck cluster() {
        return cluster;
    }

    /** Prefers the node with this URL from now on, if it is one of the configured nodes. */
    void lead(String url) {
        boolean news = leaderHint.isNews(url);
        for (int node = 0; news && node < settings.urls().size(); node++) {
            if (base(node).equals(withoutSlash(url))) {
                preferred.set(node);
            }
        }
        if (news) {
            onPreferred.run();
        }
    }

    /** Sets the listener that runs when the coordinators report a new leader, or requests move to another node. */
    void onPreferred(Runnable listener) {
        onPreferred = listener;
    }

    int nodes() {
        return settings.urls().size();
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
        BlockingConnections.Response response =
                blocking.post(request("POST", path, "", (preferred.get() + turn) % nodes(), timeout), body, timeout);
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
        return send((node, timeout) -> attempt(request(method, path, body, node, timeout)), Budget.of(budget));
    }

    /** Posts a request with additional headers. */
    RequestResult post(String path, String body, Map<String, String> headers, Budget budget) {
        return send((node, timeout) -> attempt(with(headers, request("POST", path, body, node, timeout))), budget);
    }

    /** Posts a commit that needs a voting round first. */
    RequestResult commit(String path, String body, Map<String, String> headers, Budget budget) {
        return send((node, timeout) -> attempt(commit(path, body, headers, node, timeout)), budget);
    }

    /**
     * Posts a commit that has all its votes, alone or in a batch.
     *
     * @param await false if the caller commits all branches itself and needs only the decision
     */
    RequestResult commit(
            GroupedCommit commit, String path, String body, Map<String, String> headers, Budget budget, boolean await) {
        return send(
                (node, timeout) -> groups.get(node)
                        .ask(
                                commit,
                                new CommitGroups.Alone(
                                        body.length(),
                                        timeout,
                                        () -> attempt(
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
        int node = (preferred.get() + turn) % settings.urls().size();
        CompletableFuture<RequestResult> answer = attempt(with(AWAITING, request("POST", path, body, node, limit)));
        try {
            return answer.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return new RequestResult.Lost("stopped waiting for the response: " + e);
        } finally {
            answer.cancel(true);
        }
    }

    /** Builds a commit request that also waits for the branches, unless the response might then exceed the timeout. */
    private HttpRequest commit(String path, String body, Map<String, String> headers, int node, Duration timeout) {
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
                            () -> attempt(request("POST", path, bodyForOlder, node, timeout));
                    return older.contains(node)
                            ? plainly.get()
                            : older.ask(node, attempt(request("POST", path, body, node, timeout)), plainly);
                },
                Budget.of(budget));
    }

    private interface Attempt {
        CompletableFuture<RequestResult> at(int node, Duration timeout);
    }

    private RequestResult send(Attempt attempt, Budget budget) {
        Nodes nodes = new Nodes() {
            @Override
            public CompletableFuture<RequestResult> ask(int node, Duration timeout) {
                return attempt.at(node, timeout);
            }

            @Override
            public void prefer(int from, int to) {
                if (preferred.compareAndSet(from, to) && from != to) {
                    onPreferred.run();
                }
            }
        };
        return new Exchange(nodes, settings, hedges, preferred.get(), budget).run();
    }

    private HttpRequest request(String method, String path, @Nullable String body, int node, Duration timeout) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base(node) + path))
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

    private String base(int node) {
        return withoutSlash(settings.urls().get(node).toString());
    }

    private static String withoutSlash(String base) {
        return base.endsWith("/") ? base.substring(0, base.length() - 1) : base;
    }

    private CompletableFuture<RequestResult> attempt(HttpRequest request) {
        String refusal = cluster.refusal();
        return refusal == null
                ? exchange(request)
                : CompletableFuture.completedFuture(new RequestResult.NotDelivered(refusal));
    }

    private CompletableFuture<RequestResult> exchange(HttpRequest request) {
        HttpClient client = connections.client();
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
