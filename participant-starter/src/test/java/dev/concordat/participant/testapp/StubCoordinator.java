package dev.concordat.participant.testapp;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** A stub coordinator that records its requests and returns scripted responses. By default it decides to commit. */
public final class StubCoordinator implements AutoCloseable {

    /** One request. */
    public record Request(String method, String path, String body, String authorization, String traceparent) {}

    /** One response. Status 0 closes the connection without a response, and without seconds there is no Retry-After. */
    public record Response(
            int status,
            String contentType,
            String body,
            @Nullable Integer retryAfter) {

        /** Creates a response without Retry-After. */
        public Response(int status, String contentType, String body) {
            this(status, contentType, body, null);
        }

        /** Creates a response as coordinators send it: JSON, with errors as problem details. */
        public Response(int status, String body) {
            this(status, status < 400 ? "application/json" : "application/problem+json", body);
        }
    }

    private final HttpServer server;
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final List<String> subjects = new CopyOnWriteArrayList<>();
    private volatile @Nullable String leader;
    private volatile Function<Request, Response> behaviour = StubCoordinator::committing;

    public StubCoordinator() {
        this(null);
    }

    /**
     * Serves HTTPS to clients with a certificate from a CA that {@code tls} trusts. If {@code tls} is null, serves HTTP
     * to any client.
     */
    public StubCoordinator(@Nullable SSLContext tls) {
        try {
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            server = tls == null ? HttpServer.create(address, 0) : HttpsServer.create(address, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (tls != null) {
            ((HttpsServer) server).setHttpsConfigurator(new ClientsWithCertificates(tls));
        }
        server.setExecutor(Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "stub-coordinator");
            thread.setDaemon(true);
            return thread;
        }));
        server.createContext("/", this::handle);
        server.start();
    }

    private static final class ClientsWithCertificates extends HttpsConfigurator {

        ClientsWithCertificates(SSLContext tls) {
            super(tls);
        }

        @Override
        public void configure(HttpsParameters parameters) {
            SSLParameters wanted = getSSLContext().getDefaultSSLParameters();
            wanted.setNeedClientAuth(true);
            parameters.setSSLParameters(wanted);
        }
    }

    public String url() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    public void respondWith(Function<Request, Response> newBehaviour) {
        behaviour = newBehaviour;
    }

    /** Names another coordinator as the leader in every response. */
    public void follow(StubCoordinator other) {
        leader = other.url();
    }

    /** Rejects the request, as a coordinator without a known leader does. */
    public static Response refusing(Request request) {
        return new Response(503, "{\"type\":\"urn:concordat:problem:unavailable\",\"status\":503}");
    }

    /** Rejects requests for this many seconds, as an overloaded coordinator does. */
    public static Response overloaded(int seconds) {
        return new Response(503, "application/problem+json", "{\"type\":\"urn:concordat:problem:overloaded\"}", seconds);
    }

    /**
     * Returns the response of a proxy that lost its connection to a coordinator, before or after it forwarded the
     * request.
     */
    public static Response proxying(Request request) {
        return new Response(
                503, "text/plain", "upstream connect error or disconnect/reset before headers. reset reason: overflow");
    }

    /** Decides as requested, reports commits as already completed, and returns no outcomes to inquiries. */
    public static Response committing(Request request) {
        if (request.path().endsWith("/commit")) {
            return new Response(200, "{\"status\":\"committed\",\"decision\":\"commit\"}");
        }
        if (request.path().endsWith("/abort")) {
            return new Response(200, "{\"status\":\"aborting\",\"decision\":\"abort\",\"reason\":\"requested\"}");
        }
        return new Response(200, request.path().endsWith("/outcomes") ? "{\"outcomes\":[]}" : "{}");
    }

    /** Returns the subjects of the client certificates, one for each request. */
    public List<String> subjects() {
        return List.copyOf(subjects);
    }

    /** Requests about transactions: neither leases nor inquiries. */
    public List<Request> decisions() {
        return requests.stream()
                .filter(request -> request.path().startsWith("/v1/transactions"))
                .toList();
    }

    public List<Request> requests() {
        return List.copyOf(requests);
    }

    public void reset() {
        requests.clear();
        behaviour = StubCoordinator::committing;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Request request = new Request(
                    exchange.getRequestMethod(),
                    exchange.getRequestURI().getPath(),
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8),
                    String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")),
                    String.valueOf(exchange.getRequestHeaders().getFirst("traceparent")));
            // Reports of lock waits depend on timing. They get the response of a coordinator without deadlock
            // detection.
            if (request.path().equals("/v1/waits")) {
                byte[] problem = "{\"type\":\"urn:concordat:problem:not-found\"}".getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
                exchange.sendResponseHeaders(404, problem.length);
                exchange.getResponseBody().write(problem);
                return;
            }
            requests.add(request);
            if (exchange instanceof HttpsExchange secure) {
                subjects.add(secure.getSSLSession().getPeerPrincipal().getName());
            }
            Response response = behaviour.apply(request);
            if (response.status() == 0) {
                return;
            }
            byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", response.contentType());
            if (response.retryAfter() != null) {
                exchange.getResponseHeaders()
                        .set("Retry-After", response.retryAfter().toString());
            }
            String named = leader;
            if (named != null) {
                exchange.getResponseHeaders().set("Concordat-Leader", named);
            }
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
