package dev.concordat.verification.e2e;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;

/**
 * An HTTP proxy between two processes that injects faults. When a {@link Trap} catches an exchange, the test can act
 * and then either release the exchange or break the connection. Thread-safe.
 */
final class FaultProxy implements AutoCloseable {

    private static final Set<String> HOP_BY_HOP =
            Set.of("connection", "content-length", "expect", "host", "transfer-encoding", "upgrade", "http2-settings");

    private final HttpServer server;
    private final Http http = new Http(Duration.ofSeconds(60), Duration.ofSeconds(1));
    private final URI target;
    private final Interceptor interceptor;
    private final List<Trap> traps = new CopyOnWriteArrayList<>();
    private final List<String> seen = new CopyOnWriteArrayList<>();

    /** A response for the caller. */
    record Reply(int status, Map<String, List<String>> headers, String body) {}

    /** Sends one request to the target. */
    interface Forwarding {
        Reply send() throws IOException, InterruptedException;
    }

    /** Produces the reply to a request, usually by forwarding it. */
    interface Interceptor {
        Reply exchange(String path, String body, Forwarding forwarding) throws IOException, InterruptedException;
    }

    FaultProxy(int port, URI target) throws IOException {
        this(port, target, (path, body, forwarding) -> forwarding.send());
    }

    FaultProxy(int port, URI target, Interceptor interceptor) throws IOException {
        this.target = target;
        this.interceptor = interceptor;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 64);
        server.createContext("/", this::handle);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    /** Catches the next request whose path has this suffix, before it is forwarded. */
    Trap catchRequest(String pathEnd) {
        return set(new Trap(pathEnd, Trap.Point.REQUEST));
    }

    /**
     * Catches the response to the next request whose path has this suffix. The request has then been processed, but the
     * caller does not know it.
     */
    Trap catchResponse(String pathEnd) {
        return set(new Trap(pathEnd, Trap.Point.RESPONSE));
    }

    /** Returns the method and path of each request. */
    List<String> seen() {
        return List.copyOf(seen);
    }

    /** Removes all traps and releases the exchanges that they hold. */
    void clear() {
        traps.forEach(Trap::release);
        traps.clear();
    }

    @Override
    public void close() {
        clear();
        server.stop(0);
    }

    private Trap set(Trap trap) {
        traps.add(trap);
        return trap;
    }

    private void handle(HttpExchange exchange) {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            seen.add(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
            Optional<Trap> trap = traps.stream()
                    .filter(candidate -> candidate.catches(exchange))
                    .findFirst();
            if (trap.isPresent() && !trap.get().pass(Trap.Point.REQUEST)) {
                return;
            }
            HttpRequest.Builder request = toTarget(exchange, body);
            Reply reply = interceptor.exchange(
                    exchange.getRequestURI().getPath(), new String(body, StandardCharsets.UTF_8), () -> send(request));
            if (trap.isPresent() && !trap.get().pass(Trap.Point.RESPONSE)) {
                return;
            }
            respond(exchange, reply);
        } catch (IOException e) {
            // The target process is down. The caller sees a broken connection, as it would without a proxy.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private HttpRequest.Builder toTarget(HttpExchange exchange, byte[] body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(target.resolve(exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
        for (Map.Entry<String, List<String>> header :
                exchange.getRequestHeaders().entrySet()) {
            if (!HOP_BY_HOP.contains(header.getKey().toLowerCase(Locale.ROOT))) {
                header.getValue().forEach(value -> request.header(header.getKey(), value));
            }
        }
        return request;
    }

    private Reply send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return new Reply(response.statusCode(), response.headers().map(), response.body());
    }

    private static void respond(HttpExchange exchange, Reply reply) throws IOException {
        reply.headers().forEach((name, values) -> copy(exchange, name, values));
        byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(reply.status(), body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body);
        }
    }

    private static void copy(HttpExchange exchange, String name, List<String> values) {
        if (!HOP_BY_HOP.contains(name.toLowerCase(Locale.ROOT))) {
            exchange.getResponseHeaders().put(name, values);
        }
    }
}
