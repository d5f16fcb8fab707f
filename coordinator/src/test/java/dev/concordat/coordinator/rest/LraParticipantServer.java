package dev.concordat.coordinator.rest;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records LRA callbacks, and responds with 200 unless a test has set another response for the path. */
final class LraParticipantServer implements AutoCloseable {

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Map<String, Headers> headers = new ConcurrentHashMap<>();
    private final Map<String, Response> responses = new ConcurrentHashMap<>();

    private record Response(int status, String body, String location) {}

    LraParticipantServer() throws IOException {
        server.createContext("/", this::handle);
        server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().toString().replace("/lra/", "");
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            Response response = responses.getOrDefault(path, new Response(200, "", ""));
            headers.put(path, exchange.getRequestHeaders());
            requests.add((exchange.getRequestMethod() + " " + path + " " + body).strip());
            exchange.getResponseHeaders().set("Location", response.location());
            exchange.sendResponseHeaders(response.status(), 0);
            exchange.getResponseBody().write(response.body().getBytes(StandardCharsets.UTF_8));
        }
    }

    String url(String path) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/lra/" + path;
    }

    String links(String name, String... relations) {
        return Stream.of(relations)
                .map(relation ->
                        "<" + url(name + "/" + relation) + ">; title=\"a, b; rel=c\"; rel=\"" + relation + "\"")
                .collect(Collectors.joining(", "));
    }

    void respond(String path, int status, String body) {
        responses.put(path, new Response(status, body, url("location")));
    }

    void respondAccepted(String path, String location) {
        responses.put(path, new Response(202, "", location));
    }

    List<String> requests() {
        return List.copyOf(requests);
    }

    @Nullable
    String header(String path, String name) {
        return Objects.requireNonNull(headers.get(path), path).getFirst(name);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
