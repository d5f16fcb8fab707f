package dev.concordat.verification.site;

import dev.concordat.protocol.ProblemType;
import dev.concordat.verification.support.Http;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A transaction of a caller that uses nothing but HTTP. The timeout is that of each request. */
public record PlainCaller(URI coordinator, String transaction, String context, Duration timeout) {

    private static final HttpClient HTTP = new Http(ServiceProcess.LIMIT).client();

    /** A response, with the fields of its JSON body. */
    public record Response(int status, String body) {

        public String text(String field) {
            JsonNode json = JsonMapper.shared().readTree(body);
            return json.path(field).asString("");
        }

        /** Returns the status and the last part of the problem's type. */
        public String problem() {
            return status + " " + ProblemType.slugOf(text("type"));
        }
    }

    public static PlainCaller begin(URI coordinator) {
        return begin(coordinator, "{}", Duration.ofMinutes(1));
    }

    public static PlainCaller begin(URI coordinator, String json, Duration timeout) {
        Response begun = send(request("POST", coordinator + "/v1/transactions", json, timeout))
                .join();
        return new PlainCaller(coordinator, begun.text("transaction"), begun.text("context"), timeout);
    }

    /** Returns a copy that sends its decision to another node. */
    public PlainCaller at(URI node) {
        return new PlainCaller(node, transaction, context, timeout);
    }

    public PlainCaller withContext(String other) {
        return new PlainCaller(coordinator, transaction, other, timeout);
    }

    public Response call(String url) {
        return callAsync(url, "").join();
    }

    public CompletableFuture<Response> callAsync(String url, String json) {
        return callAsync("POST", url, json);
    }

    public Response put(String url) {
        return callAsync("PUT", url, "").join();
    }

    private CompletableFuture<Response> callAsync(String method, String url, String json) {
        HttpRequest.Builder request = request(method, url, json, timeout).header("Concordat-Transaction", context);
        SecurityConfiguration.CREDENTIALS.forEach(request::header);
        return send(request);
    }

    public Response commit(int calls) {
        return decide("commit", "{\"calls\": " + calls + "}");
    }

    public Response decide(String decision, String json) {
        return send(request("POST", coordinator + "/v1/transactions/" + transaction + "/" + decision, json, timeout))
                .join();
    }

    private static HttpRequest.Builder request(String method, String url, String json, Duration timeout) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .timeout(timeout)
                .method(method, HttpRequest.BodyPublishers.ofString(json));
        return json.isEmpty() ? request : request.header("Content-Type", "application/json");
    }

    private static CompletableFuture<Response> send(HttpRequest.Builder request) {
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> new Response(response.statusCode(), response.body()));
    }
}
