package dev.concordat.verification.chaos.oracle;

import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An HTTP client for the coordinator API that records responses in the history. Each call makes one attempt at a given
 * node. Thread-safe.
 */
public final class CoordinatorClient {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    private final JsonMapper json = new JsonMapper();
    private final Http http;
    private final Map<String, URI> nodes;
    private final History history;

    public CoordinatorClient(Map<String, URI> nodes, String token, History history) {
        this.nodes = new TreeMap<>(nodes);
        this.http = new Http(REQUEST_TIMEOUT, Duration.ofSeconds(2)).withToken(token);
        this.history = history;
    }

    /** Returns the node names. */
    public List<String> nodes() {
        return List.copyOf(nodes.keySet());
    }

    /** Returns a random node. */
    public String anyNode() {
        List<String> names = nodes();
        return names.get(ThreadLocalRandom.current().nextInt(names.size()));
    }

    /** Returns a random node other than the given one. */
    String otherNode(String node) {
        List<String> others =
                nodes().stream().filter(name -> !name.equals(node)).toList();
        return others.isEmpty() ? node : others.get(ThreadLocalRandom.current().nextInt(others.size()));
    }

    /** How long a begun transaction may stay undecided. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Begins a transaction and returns its id, or null if the request was rejected or its outcome is unknown. */
    public @Nullable String begin(String client, String node) {
        long invoked = history.now();
        history.invoke(client, "new", "BEGIN", node);
        Response response = send(node, "POST", "/v1/transactions", "{\"timeout\":\"" + TIMEOUT + "\"}");
        String id = response.body().path("transaction").asString("");
        ObservedResult result =
                ResponseClassifier.classify(Operation.BEGIN, response.status(), response.slug(), response.body());
        if (result != ObservedResult.ACTIVE || id.isEmpty()) {
            history.recordEvent(
                    History.outcome(result), Map.of("what", "BEGIN", "where", node, "detail", response.toString()));
            return null;
        }
        history.observe(new Observation(
                id, Operation.BEGIN, node, invoked, history.now(), ObservedResult.ACTIVE, response.toString()));
        return id;
    }

    /** Enlists a branch. Returns {@link ObservedResult#ACTIVE} if it is known to be enlisted. */
    public ObservedResult enlist(String client, String node, String transaction, String branch) {
        history.invoke(client, transaction, Operation.ENLIST.name(), node);
        long invoked = history.now();
        Response response = send(node, "POST", "/v1/transactions/" + transaction + "/branches", branch);
        return recordResponse(transaction, Operation.ENLIST, node, invoked, response);
    }

    public ObservedResult commit(String client, String node, String transaction, String body) {
        return commit(client, node, transaction, body, Map.of());
    }

    /** Requests the commit with further headers. */
    public ObservedResult commit(
            String client, String node, String transaction, String body, Map<String, String> headers) {
        return decide(client, node, transaction, Operation.COMMIT, body, headers);
    }

    public ObservedResult abort(String client, String node, String transaction, String body) {
        return decide(client, node, transaction, Operation.ABORT, body, Map.of());
    }

    public ObservedResult get(String client, String node, String transaction) {
        history.invoke(client, transaction, Operation.GET.name(), node);
        long invoked = history.now();
        Response response = send(node, "GET", "/v1/transactions/" + transaction, "");
        return recordResponse(transaction, Operation.GET, node, invoked, response);
    }

    /** Returns the JSON at any path, or an empty object if there is no usable response. */
    public JsonNode getJson(String node, String path) {
        Response response = send(node, "GET", path, "");
        return response.status() == 200 ? response.body() : json.createObjectNode();
    }

    /** Resolves a branch as an operator. The response is ignored, so the caller must check the effect. */
    public void resolve(String node, String transaction, String branch, String outcome, String reason) {
        send(
                node,
                "POST",
                "/v1/transactions/" + transaction + "/branches/" + branch + "/resolve",
                "{\"outcome\":\"%s\",\"reason\":\"%s\"}".formatted(outcome, reason));
    }

    /** Requests a snapshot on the node. The response is ignored, so the caller must check the effect. */
    public void snapshot(String node) {
        send(node, "POST", "/v1/cluster/snapshots", "");
    }

    /** Requests a leadership transfer. The response is ignored, so the caller must check the effect. */
    public void transferLeadership(String node, String successor) {
        send(node, "POST", "/v1/cluster/leader", "{\"node\":\"%s\"}".formatted(successor));
    }

    /** Returns the leader as reported by the node, or null. */
    public @Nullable String leaderReportedBy(String node) {
        JsonNode leader = send(http.withTimeout(STATUS_TIMEOUT), node, "GET", "/v1/cluster", "")
                .body()
                .path("leader");
        return leader.isString() ? leader.stringValue() : null;
    }

    private ObservedResult decide(
            String client,
            String node,
            String transaction,
            Operation operation,
            String body,
            Map<String, String> headers) {
        history.invoke(client, transaction, operation.name(), node);
        long invoked = history.now();
        String verb = operation == Operation.COMMIT ? "/commit" : "/abort";
        Response response =
                send(http.withHeaders(headers), node, "POST", "/v1/transactions/" + transaction + verb, body);
        return recordResponse(transaction, operation, node, invoked, response);
    }

    private ObservedResult recordResponse(
            String transaction, Operation operation, String node, long invoked, Response response) {
        ObservedResult result =
                ResponseClassifier.classify(operation, response.status(), response.slug(), response.body());
        history.observe(
                new Observation(transaction, operation, node, invoked, history.now(), result, response.toString()));
        return result;
    }

    /**
     * An HTTP response.
     *
     * @param status the status code, or 0 if there was no response
     * @param body the parsed body
     * @param text the error, if there was no response
     */
    private record Response(int status, JsonNode body, String text) {

        String slug() {
            String type = body.path("type").asString("");
            return type.substring(Math.max(type.lastIndexOf(':'), type.lastIndexOf('/')) + 1);
        }

        @Override
        public String toString() {
            return status == 0
                    ? text
                    : status + " " + slug() + " " + body.path("status").asString("") + " "
                            + body.path("reason").asString("");
        }
    }

    private Response send(String node, String method, String path, String body) {
        return send(http, node, method, path, body);
    }

    private Response send(Http sender, String node, String method, String path, String body) {
        URI base = nodes.getOrDefault(node, URI.create("http://" + node));
        try {
            HttpResponse<String> response = sender.sendJson(method, base.resolve(path), body);
            return new Response(response.statusCode(), json.readTree(response.body()), "");
        } catch (IOException | JacksonException e) {
            return new Response(0, json.createObjectNode(), e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Response(0, json.createObjectNode(), "interrupted");
        }
    }
}
