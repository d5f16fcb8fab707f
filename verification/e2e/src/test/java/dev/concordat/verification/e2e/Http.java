package dev.concordat.verification.e2e;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A plain HTTP client for JSON requests. Thread-safe. */
final class Http {

    private final JsonMapper json = new JsonMapper();
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(2))
            .build();

    /**
     * An HTTP response.
     *
     * @param status HTTP status
     * @param text the raw body
     * @param json the parsed body; an empty object if it is not JSON
     * @param contentType content type of the body
     */
    record Response(int status, String text, JsonNode json, String contentType) {

        /** Returns the last segment of the problem's type. */
        String slug() {
            String type = json.path("type").asString("");
            return type.substring(Math.max(type.lastIndexOf(':'), type.lastIndexOf('/')) + 1);
        }
    }

    Response get(URI uri) {
        return send(HttpRequest.newBuilder(uri).GET(), Map.of());
    }

    Response post(URI uri, String body) {
        return post(uri, body, Map.of());
    }

    Response post(URI uri, String body, Map<String, String> headers) {
        return send(
                HttpRequest.newBuilder(uri)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body)),
                headers);
    }

    private Response send(HttpRequest.Builder request, Map<String, String> headers) {
        headers.forEach(request::header);
        try {
            HttpResponse<String> response =
                    client.send(request.timeout(Duration.ofSeconds(40)).build(), HttpResponse.BodyHandlers.ofString());
            String text = response.body();
            String contentType = response.headers().firstValue("Content-Type").orElse("");
            return new Response(
                    response.statusCode(),
                    text,
                    contentType.contains("json") ? json.readTree(text) : json.createObjectNode(),
                    contentType);
        } catch (IOException e) {
            return new Response(0, e.toString(), json.createObjectNode(), "");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
