package dev.concordat.verification.restcaller;

import dev.concordat.protocol.ProblemType;
import dev.concordat.verification.site.SecurityConfiguration;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A transaction of a caller that uses nothing but HTTP. */
public record PlainCaller(URI coordinator, String transaction, String context) {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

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
        Response begun = send(post(coordinator + "/v1/transactions", "{}")).join();
        return new PlainCaller(coordinator, begun.text("transaction"), begun.text("context"));
    }

    public PlainCaller withContext(String other) {
        return new PlainCaller(coordinator, transaction, other);
    }

    public Response call(String url) {
        return callAsync(url, "").join();
    }

    public CompletableFuture<Response> callAsync(String url, String json) {
        HttpRequest.Builder request = post(url, json).header("Concordat-Transaction", context);
        SecurityConfiguration.CREDENTIALS.forEach(request::header);
        return send(request);
    }

    public Response commit(int calls) {
        return decide("commit", "{\"calls\": " + calls + "}");
    }

    public Response decide(String decision, String json) {
        return send(post(coordinator + "/v1/transactions/" + transaction + "/" + decision, json))
                .join();
    }

    private static HttpRequest.Builder post(String url, String json) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Duration.ofMinutes(1))
                .POST(HttpRequest.BodyPublishers.ofString(json));
        return json.isEmpty() ? request : request.header("Content-Type", "application/json");
    }

    private static CompletableFuture<Response> send(HttpRequest.Builder request) {
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> new Response(response.statusCode(), response.body()));
    }
}
