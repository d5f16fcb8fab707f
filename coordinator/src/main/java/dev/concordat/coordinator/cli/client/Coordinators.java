package dev.concordat.coordinator.cli.client;

import dev.concordat.protocol.TlsFailure;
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
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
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
public final class Coordinators {

    private static final JsonMapper JSON = new JsonMapper();
    private static final int ROUNDS = 3;
    private static final int OK = 200;
    private static final int UNAUTHENTICATED = 401;
    private static final long MAX_BYTES = 32L * 1024 * 1024;
    private static final int MAX_PROBLEM = 64 * 1024;
    private static final long CALL_SECONDS = 15;
    private static final int HALF_A_SECOND = 500;
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Problems specific to one node, for which another node is tried. */
    private static final Set<String> PASSING =
            Set.of("", "unavailable", "overloaded", "outcome-unknown", "rate-limited", "internal-error");

    /** Names the JVM's trust store and key store settings, which are the command's only source of certificates. */
    private static final String STORES = "this command (-Djavax.net.ssl.trustStore and -Djavax.net.ssl.keyStore before"
            + " -jar, see docs/security.md)";

    private final List<URI> urls;
    private final @Nullable String token;
    private final AtomicInteger preferred = new AtomicInteger();
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(3))
            .build();

    public Coordinators(List<URI> urls, @Nullable String token) {
        this.urls = List.copyOf(urls);
        this.token = token;
    }

    public List<URI> urls() {
        return urls;
    }

    /** Returns the time up to which a restore may have lost decisions; null if the cluster was never restored. */
    public @Nullable Instant lostUntil() {
        Answer answer = get("v1/cluster", "members");
        if (answer.isProblem()) {
            throw answer.failure();
        }
        String time = answer.body().path("lostUntil").asString("");
        return time.isEmpty() ? null : Instant.parse(time);
    }

    /**
     * Sends a GET request.
     *
     * @param field a field that every result of this request has, so that another service's response is not mistaken
     *     for one
     */
    public Answer get(String path, String field) {
        return anyone(url -> meaning(url, field, call(request(url, path, true).build())));
    }

    /** Sends a POST request, which must be safe to repeat. */
    public Answer post(String path, String field, String body) {
        return anyone(url -> meaning(
                url,
                field,
                call(request(url, path, true)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build())));
    }

    /**
     * Downloads a response body into an existing file.
     *
     * @param progress periodically receives the number of bytes copied
     */
    public void download(String path, Path to, LongConsumer progress) {
        anyone(url -> {
            HttpRequest request = request(url, path, true).build();
            HttpResponse<InputStream> response =
                    await(http.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream()));
            try (InputStream body = response.body()) {
                if (response.statusCode() != OK) {
                    throw meaning(url, response.statusCode(), body.readNBytes(MAX_PROBLEM))
                            .failure();
                }
                return new Download(body, to).run(progress);
            }
        });
    }

    /** Sends one request to one node and returns any response. The token is sent only to nodes that the user named. */
    public Probe probe(URI node, String path) throws IOException {
        return probe(node, path, urls.contains(node));
    }

    /** Whether a node serves requests without a token. */
    public boolean isOpen(URI node) throws IOException {
        return probe(node, "v1/cluster", false).status() == OK;
    }

    private Probe probe(URI node, String path, boolean withToken) throws IOException {
        Instant before = Instant.now();
        try {
            HttpResponse<byte[]> response = call(request(node, path, withToken).build());
            Instant between =
                    before.plus(Duration.between(before, Instant.now()).dividedBy(2));
            return new Probe(
                    response.statusCode(),
                    new String(response.body(), StandardCharsets.UTF_8),
                    response.headers()
                            .firstValue("Date")
                            .flatMap(Coordinators::date)
                            .map(date -> Duration.between(between, date.plusMillis(HALF_A_SECOND)))
                            .orElse(null));
        } catch (TimeoutException e) {
            throw new IOException(text(e), e);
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
    private interface Question<T> {
        T to(URI url) throws IOException, TimeoutException;
    }

    private <T> T anyone(Question<T> question) {
        String problem = "";
        for (int attempt = 0; attempt < ROUNDS * urls.size(); attempt++) {
            if (attempt > 0 && attempt % urls.size() == 0) {
                pause();
            }
            int index = Math.floorMod(preferred.get(), urls.size());
            URI url = urls.get(index);
            try {
                return question.to(url);
            } catch (IOException | JacksonException | TimeoutException e) {
                problem = url.toString().replaceAll("/$", "") + ": " + text(e);
                preferred.compareAndSet(index, (index + 1) % urls.size());
            }
        }
        throw new ClientFailure(
                "No coordinator answers (" + problem.replaceAll("[.\\s]+$", "") + ")",
                "Start one, fix the network connection, or name others with --coordinator; while a"
                        + " majority is down, no query is possible, see docs/operations.md, A coordinator is gone");
    }

    private HttpRequest.Builder request(URI url, String path, boolean withToken) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(url.resolve(path)).header("Accept", "application/json, */*");
        return withToken && token != null ? request.header("Authorization", "Bearer " + token) : request;
    }

    private HttpResponse<byte[]> call(HttpRequest request) throws IOException, TimeoutException {
        return await(http.sendAsync(
                request, HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofByteArray(), MAX_BYTES)));
    }

    private static <T> T await(CompletableFuture<T> sent) throws IOException, TimeoutException {
        try {
            return sent.get(CALL_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientFailure("It was interrupted", "Try again");
        } finally {
            sent.cancel(true);
        }
    }

    /** Parses a response, and throws if it cannot be a result of this request. */
    private Answer meaning(URI url, String field, HttpResponse<byte[]> response) throws IOException {
        Answer answer = meaning(url, response.statusCode(), response.body());
        if (!answer.isProblem() && !answer.body().has(field)) {
            throw new IOException("the response is not from a coordinator");
        }
        return answer;
    }

    /** Parses a response, and throws an {@code IOException} if another node should be tried. */
    private Answer meaning(URI url, int status, byte[] body) throws IOException {
        if (status == UNAUTHENTICATED) {
            throw new ClientFailure(
                    "The coordinator " + url + " wants " + (token == null ? "a token" : "another token"),
                    "Put a token that the coordinators accept into the environment as " + Secrets.TOKEN
                            + (url.getScheme().equals("https")
                                    ? ", or present a certificate from a CA that it trusts with " + STORES
                                    : ""));
        }
        Answer answer = new Answer(status, JSON.readTree(body));
        if (answer.slug().equals("forbidden")) {
            throw new ClientFailure(
                    "The coordinator " + url + " does not allow this operation for this token",
                    "Put an operator's token into the environment as " + Secrets.TOKEN
                            + "; a viewer's token is enough for read-only commands");
        }
        if (status != OK && PASSING.contains(answer.slug())) {
            throw new IOException("answers " + status + " " + answer.slug());
        }
        return answer;
    }

    /** Describes briefly why a node did not respond. */
    public static String text(Exception e) {
        return switch (e) {
            case TimeoutException timeout -> "no answer within " + CALL_SECONDS + " s";
            case JacksonException malformed -> "the response is not JSON";
            case ConnectException refused -> "no connection";
            case SSLException unsafe -> TlsFailure.reason(unsafe, STORES);
            default -> e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        };
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientFailure("It was interrupted", "Try again");
        }
    }
}
