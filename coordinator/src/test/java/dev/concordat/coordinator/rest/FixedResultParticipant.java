package dev.concordat.coordinator.rest;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A participant that returns the same result for every branch. */
public final class FixedResultParticipant implements AutoCloseable {

    private static final JsonMapper MAPPER = new JsonMapper();

    private final HttpServer server;
    private final Supplier<String> result;
    private final String detail;
    private final AtomicInteger prepareOrders = new AtomicInteger();

    public FixedResultParticipant(String result, String detail) throws IOException {
        this(() -> result, detail);
    }

    /**
     * Starts the participant.
     *
     * @param result evaluated for each branch, on the thread of the call
     */
    FixedResultParticipant(Supplier<String> result, String detail) throws IOException {
        this.result = result;
        this.detail = detail;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns the number of prepare orders received so far. */
    int prepareOrders() {
        return prepareOrders.get();
    }

    private void respond(HttpExchange exchange) throws IOException {
        if (exchange.getRequestURI().getPath().endsWith("/prepare")) {
            prepareOrders.incrementAndGet();
        }
        JsonNode requested = MAPPER.readTree(exchange.getRequestBody().readAllBytes());
        List<Map<String, String>> results = StreamSupport.stream(
                        requested.path("branches").spliterator(), false)
                .map(branch -> Map.of(
                        "transaction",
                        branch.path("transaction").asString(),
                        "branch",
                        branch.path("branch").asString(),
                        "result",
                        result.get(),
                        "detail",
                        detail))
                .toList();
        byte[] body = MAPPER.writeValueAsString(Map.of("results", results)).getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(200, body.length);
        try (exchange) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
