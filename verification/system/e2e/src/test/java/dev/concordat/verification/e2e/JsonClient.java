package dev.concordat.verification.e2e;

import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends JSON and parses the response, whose status is 0 if the request fails. Thread-safe. */
final class JsonClient {

    private final JsonMapper json = new JsonMapper();
    private final Http http = new Http(Duration.ofSeconds(40), Duration.ofSeconds(2));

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
        return send(() -> http.get(uri));
    }

    Response post(URI uri, String body) {
        return post(uri, body, Map.of());
    }

    Response post(URI uri, String body, Map<String, String> headers) {
        return send(() -> http.withHeaders(headers).sendJson("POST", uri, body));
    }

    private interface Request {
        HttpResponse<String> send() throws IOException, InterruptedException;
    }

    private Response send(Request request) {
        try {
            HttpResponse<String> response = request.send();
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
