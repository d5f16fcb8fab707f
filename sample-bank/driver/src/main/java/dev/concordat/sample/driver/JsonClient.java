package dev.concordat.sample.driver;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** Sends JSON requests to processes that may be down, so a failure is a {@link Response} too. Thread-safe. */
public final class JsonClient implements AutoCloseable {

    // Without the default proxy selector, the starter does not reject requests from a thread with a transaction.
    private final HttpClient client = HttpClient.newBuilder()
            .proxy(HttpClient.Builder.NO_PROXY)
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(2))
            .build();

    private final Duration timeout;

    /**
     * The result of a request.
     *
     * @param status the HTTP status, or 0 if no JSON response has arrived
     * @param body the parsed body, or a missing node
     * @param failure the reason for the status 0, otherwise empty
     */
    public record Response(int status, JsonNode body, String failure) {

        /** Returns a field of the body, or an empty string. */
        public String text(String field) {
            return body.path(field).asString("");
        }
    }

    public JsonClient(Duration timeout) {
        this.timeout = timeout;
    }

    public Response get(URI url, Map<String, String> headers) {
        return send(HttpRequest.newBuilder(url), headers);
    }

    public Response post(URI url, Map<String, String> headers, String json) {
        return send(
                HttpRequest.newBuilder(url)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json)),
                headers);
    }

    @Override
    public void close() {
        client.close();
    }

    private Response send(HttpRequest.Builder request, Map<String, String> headers) {
        headers.forEach(request::header);
        try {
            var response = client.send(request.timeout(timeout).build(), HttpResponse.BodyHandlers.ofString());
            return new Response(response.statusCode(), JsonMapper.shared().readTree(response.body()), "");
        } catch (IOException | JacksonException e) {
            return new Response(0, MissingNode.getInstance(), e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(
                    "interrupted during a request to " + request.build().uri(), e);
        }
    }
}
