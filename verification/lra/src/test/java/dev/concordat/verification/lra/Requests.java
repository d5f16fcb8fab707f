package dev.concordat.verification.lra;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;

/** Sends requests without a body. Unlike a JAX-RS client, it does not propagate the current LRA. */
final class Requests {

    private static final Http HTTP = new Http(Duration.ofMinutes(1));

    private Requests() {}

    static HttpResponse<String> send(String method, String url, Map<String, String> headers) {
        return HTTP.withHeaders(headers).sendAsync(method, URI.create(url)).join();
    }

    static String ok(String method, String url) {
        return ok(method, url, Map.of());
    }

    static String ok(String method, String url, Map<String, String> headers) {
        HttpResponse<String> response = send(method, url, headers);
        if (response.statusCode() != 200) {
            throw new IllegalStateException(response + ": " + response.body());
        }
        return response.body();
    }

    static JsonNode json(String url) {
        try {
            return new ObjectMapper().readTree(ok("GET", url));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
