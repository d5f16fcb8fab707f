package dev.concordat.coordinator.cli.client;

import dev.concordat.protocol.TlsFailure;
import dev.concordat.protocol.internal.OperatorHeader;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The commands' HTTP client for a cluster. It fails over to the next node when one does not respond, and tries each up
 * to {@value #ROUNDS} times. A request is limited to 15 s and a response to 32 MiB. Thread-safe.
 *
 * <p>All methods throw {@link ClientFailure} if no node responds, or the nodes require a valid token.
 */
public final class ClusterClient {

    private static final JsonMapper JSON = new JsonMapper();
    private static final int ROUNDS = 3;
    private static final int OK = 200;
    private static final int NO_CONTENT = 204;
    private static final int UNAUTHENTICATED = 401;
    private static final long MAX_BYTES = 32L * 1024 * 1024;
    private static final int MAX_PROBLEM_BYTES = 64 * 1024;
    private static final long CALL_SECONDS = 15;
    private static final int DATE_ROUNDING_MILLIS = 500;
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Problems specific to one node, for which another node is tried. */
    private static final Set<String> RETRYABLE_PROBLEMS =
            Set.of("", "unavailable", "overloaded", "outcome-unknown", "rate-limited", "internal-error");

    /** Names the JVM's trust store and key store settings, which are the command's only source of certificates. */
    private static final String TLS_STORES_HINT =
            "this command (-Djavax.net.ssl.trustStore and -Djavax.net.ssl.keyStore before"
                    + " -jar, see docs/operating/security.md)";

    private final List<URI> urls;
    private final @Nullable String token;
    private final AtomicInteger preferred = new AtomicInteger();
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(3))
            .build();

    public ClusterClient(List<URI> urls, @Nullable String token) {
        this.urls = List.copyOf(urls);
        this.token = token;
    }

    public List<URI> urls() {
        return urls;
    }

    /** Returns the time up to which decisions may have been lost, in a restore or with an earlier log; null if there is none. */
    public @Nullable Instant lostUntil() {
        return latestOf("lostUntil", "logStartedAt");
    }

    /** Returns the time at which the cluster's log was created, or null if that is not recorded. */
    public @Nullable Instant logStartedAt() {
        return latestOf("logStartedAt");
    }

    private @Nullable Instant latestOf(String... fields) {
        CoordinatorResponse response = get("v1/cluster", "members");
        return Stream.of(fields)
                .map(field -> response.result().path(field).asString(""))
                .filter(time -> !time.isEmpty())
                .map(Instant::parse)
                .max(Comparator.naturalOrder())
                .orElse(null);
    }

    /**
     * Sends a GET request.
     *
     * @param field a field that every result of this request has, so that another service's response is not mistaken
     *     for one
     */
    public CoordinatorResponse get(String path, String field) {
        return withFailover(
                url -> parseResponse(url, field, call(request(url, path, true).build())));
    }

    /** Sends a POST request, which must be safe to repeat. */
    public CoordinatorResponse post(String path, String field, String body) {
        return send("POST", path, field, body);
    }

    /** Sends a DELETE request, whose result has no body. */
    public CoordinatorResponse delete(String path) {
        return withFailover(url -> {
            HttpResponse<byte[]> response =
                    call(request(url, path, true).DELETE().build());
            return response.statusCode() == NO_CONTENT
                    ? new CoordinatorResponse(NO_CONTENT, JSON.missingNode())
                    : parseResponse(url, "", response);
        });
    }

    /** Sends a request with a JSON body, which must be safe to repeat. */
    public CoordinatorResponse send(String method, String path, String field, String body) {
        return withFailover(url -> parseResponse(
                url, field, call(jsonRequest(url, method, path, body).build())));
    }

    /** Sends an idempotent JSON request with the starter's {@code Accept} header. The response may be an empty object. */
    public CoordinatorResponse send(String method, String path, String body) {
        return withFailover(url -> {
            HttpResponse<byte[]> response = call(jsonRequest(url, method, path, body)
                    .setHeader("Accept", "application/json, application/problem+json")
                    .build());
            return parseResponse(url, response.statusCode(), response.body());
        });
    }

    /**
     * Downloads a response body into an existing file.
     *
     * @param progress periodically receives the number of bytes copied
     */
    public void download(String path, Path to, LongConsumer progress) {
        withFailover(url -> {
            HttpRequest request = request(url, path, true).build();
            HttpResponse<InputStream> response =
                    await(http.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream()));
            try (InputStream body = response.body()) {
                if (response.statusCode() != OK) {
                    throw parseResponse(url, response.statusCode(), body.readNBytes(MAX_PROBLEM_BYTES))
                            .failure();
                }
                return new Download(body, to).run(progress);
            }
        });
    }

    /** Sends one request to one node and returns any response. The token is sent only to nodes that the user named. */
    public ProbeResponse probe(URI node, String path) throws IOException {
        return probe(node, path, urls.contains(node));
    }

    /** Like {@link #probe(URI, String)}, but returns empty if the node does not respond. */
    public Optional<ProbeResponse> tryProbe(URI node, String path) {
        try {
            return Optional.of(probe(node, path));
        } catch (IOException unreachable) {
            return Optional.empty();
        }
    }

    /** Whether a node serves requests without a token. */
    public boolean allowsAnonymous(URI node) throws IOException {
        return probe(node, "v1/cluster", false).status() == OK;
    }

    private ProbeResponse probe(URI node, String path, boolean withToken) throws IOException {
        Instant before = Instant.now();
        try {
            HttpResponse<byte[]> response = call(request(node, path, withToken).build());
            Instant midpoint =
                    before.plus(Duration.between(before, Instant.now()).dividedBy(2));
            return new ProbeResponse(
                    response.statusCode(),
                    new String(response.body(), StandardCharsets.UTF_8),
                    response.headers()
                            .firstValue("Date")
                            .flatMap(ClusterClient::date)
                            .map(date -> Duration.between(midpoint, date.plusMillis(DATE_ROUNDING_MILLIS)))
                            .orElse(null));
        } catch (TimeoutException e) {
            throw new IOException(describeFailure(e), e);
        }
    }

    private static Optional<Instant> date(String header) {
        try {
            return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from));
        } catch (DateTimeException malformed) {
            return Optional.empty();
        }
    }

    /** A request to one node. */
    private interface NodeRequest<T> {
        T sendTo(URI url) throws IOException, TimeoutException;
    }

    private <T> T withFailover(NodeRequest<T> request) {
        String problem = "";
        for (int attempt = 0; attempt < ROUNDS * urls.size(); attempt++) {
            if (attempt > 0 && attempt % urls.size() == 0) {
                Pause.sleep(PAUSE);
            }
            int index = Math.floorMod(preferred.get(), urls.size());
            URI url = urls.get(index);
            try {
                return request.sendTo(url);
            } catch (IOException | JacksonException | TimeoutException e) {
                problem = url.toString().replaceAll("/$", "") + ": " + describeFailure(e);
                preferred.compareAndSet(index, (index + 1) % urls.size());
            }
        }
        throw new ClientFailure(
                "No coordinator answers (" + problem.replaceAll("[.\\s]+$", "") + ")",
                "Start one, fix the network connection, or name others with --coordinator; while a"
                        + " majority is down, no query is possible, see"
                        + " docs/operating/cluster.md, A coordinator is gone");
    }

    private HttpRequest.Builder request(URI url, String path, boolean withToken) {
        HttpRequest.Builder request = HttpRequest.newBuilder(url.resolve(path))
                .header("Accept", "application/json, */*")
                .header(OperatorHeader.NAME, "true");
        return withToken && token != null ? request.header("Authorization", "Bearer " + token) : request;
    }

    private HttpRequest.Builder jsonRequest(URI url, String method, String path, String body) {
        return request(url, path, true)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
    }

    private HttpResponse<byte[]> call(HttpRequest request) throws IOException, TimeoutException {
        return await(http.sendAsync(
                request, HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofByteArray(), MAX_BYTES)));
    }

    private static <T> T await(CompletableFuture<T> future) throws IOException, TimeoutException {
        try {
            return future.get(CALL_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientFailure("It was interrupted", "Try again");
        } finally {
            future.cancel(true);
        }
    }

    /** Parses a response, and throws if it cannot be a result of this request. */
    private CoordinatorResponse parseResponse(URI url, String field, HttpResponse<byte[]> response) throws IOException {
        CoordinatorResponse parsed = parseResponse(url, response.statusCode(), response.body());
        if (!parsed.isProblem() && !parsed.body().has(field)) {
            throw new IOException("the response is not from a coordinator");
        }
        return parsed;
    }

    /** Parses a response, and throws an {@code IOException} if another node should be tried. */
    private CoordinatorResponse parseResponse(URI url, int status, byte[] body) throws IOException {
        if (status == UNAUTHENTICATED) {
            throw new ClientFailure(
                    "The coordinator " + url + " wants " + (token == null ? "a token" : "another token"),
                    "Put a token that the coordinators accept into the environment as " + Secrets.TOKEN
                            + (url.getScheme().equals("https")
                                    ? ", or present a certificate from a CA that it trusts with " + TLS_STORES_HINT
                                    : ""));
        }
        CoordinatorResponse parsed = new CoordinatorResponse(status, JSON.readTree(body));
        if (parsed.slug().equals("forbidden")) {
            throw new ClientFailure(
                    "The coordinator " + url + " does not allow this operation for this token",
                    "Put an operator's token into the environment as " + Secrets.TOKEN
                            + "; a viewer's token is enough for read-only commands");
        }
        if (status != OK && RETRYABLE_PROBLEMS.contains(parsed.slug())) {
            throw new IOException("answers " + status + " " + parsed.slug());
        }
        return parsed;
    }

    /** Describes briefly why a node did not respond. */
    public static String describeFailure(Exception e) {
        return switch (e) {
            case TimeoutException timeout -> "no answer within " + CALL_SECONDS + " s";
            case JacksonException malformed -> "the response is not JSON";
            case ConnectException refused -> "no connection";
            case SSLException tlsFailure -> TlsFailure.reason(tlsFailure, TLS_STORES_HINT);
            default -> e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        };
    }
}
