package dev.concordat.verification.soak;

import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends requests, and throws unless the status is 2xx. Thread-safe. */
final class Requests {

    private static final Http HTTP = new Http(Duration.ofSeconds(30));

    private static final JsonMapper JSON = new JsonMapper();

    private Requests() {}

    static JsonNode getJson(String url) throws IOException, InterruptedException {
        return JSON.readTree(send("GET", url));
    }

    static String send(String method, String url) throws IOException, InterruptedException {
        return send(method, url, "");
    }

    static String send(String method, String url, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = body.isEmpty()
                ? HTTP.send(method, URI.create(url))
                : HTTP.send(method, URI.create(url), body.startsWith("{") ? "application/json" : "text/plain", body);
        if (response.statusCode() / 100 != 2) {
            throw new IOException(response.statusCode() + " " + response.body() + " from " + url);
        }
        return response.body();
    }
}
