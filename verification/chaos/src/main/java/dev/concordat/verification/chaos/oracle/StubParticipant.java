package dev.concordat.verification.chaos.oracle;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A participant without data that records the callbacks that it receives (contract.md, section 3). The branch's key
 * alone determines its vote and whether it first requests a retry.
 */
public final class StubParticipant implements AutoCloseable {

    private final HttpServer server;
    private final ReceivedOrders branches = new ReceivedOrders();
    private final JsonMapper json = new JsonMapper();

    /** Starts the participant on a free port of the given address. */
    public StubParticipant(String address) {
        try {
            server = HttpServer.create(new InetSocketAddress(address, 0), 128);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        for (ReceivedOrders.OrderKind orderKind : ReceivedOrders.OrderKind.values()) {
            server.createContext(
                    "/stub/" + orderKind.name().toLowerCase(Locale.ROOT), exchange -> handle(exchange, orderKind));
        }
        server.start();
    }

    /** Returns the callback URL. */
    public String url() {
        return "http://" + server.getAddress().getAddress().getHostAddress() + ":"
                + server.getAddress().getPort() + "/stub";
    }

    public ReceivedOrders branches() {
        return branches;
    }

    /** Whether the branch will vote prepared. */
    static boolean votesPrepared(ReceivedOrders.Key key) {
        return bucket(key, 12) > 1;
    }

    private void handle(HttpExchange exchange, ReceivedOrders.OrderKind orderKind) throws IOException {
        try (exchange) {
            JsonNode request = json.readTree(exchange.getRequestBody().readAllBytes());
            List<Map<String, String>> results = new ArrayList<>();
            for (JsonNode branch : request.path("branches")) {
                ReceivedOrders.Key key = new ReceivedOrders.Key(
                        branch.path("transaction").asString(),
                        branch.path("branch").asString());
                results.add(Map.of(
                        "transaction", key.transaction(), "branch", key.branch(), "result", result(key, orderKind)));
            }
            byte[] body = json.writeValueAsString(Map.of("results", results)).getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private String result(ReceivedOrders.Key key, ReceivedOrders.OrderKind orderKind) {
        int earlierOrders = branches.recordOrder(key, orderKind);
        return switch (orderKind) {
            case COMMIT, ABORT -> earlierOrders == 0 && bucket(key, 16) == 3 ? "retry" : "done";
            case PREPARE -> vote(key);
        };
    }

    private String vote(ReceivedOrders.Key key) {
        if (branches.hasReceived(key, ReceivedOrders.OrderKind.ABORT)) {
            return "refused";
        }
        if (votesPrepared(key)) {
            branches.recordVote(key);
            return "prepared";
        }
        return bucket(key, 12) == 0 ? "refused" : "read-only";
    }

    private static int bucket(ReceivedOrders.Key key, int buckets) {
        return Math.floorMod(key.hashCode(), buckets);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
