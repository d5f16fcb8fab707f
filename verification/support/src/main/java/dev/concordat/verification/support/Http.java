package dev.concordat.verification.support;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;

/**
 * An HTTP/1.1 client for text bodies. It returns the response whatever its status, follows no redirects, and propagates
 * no transaction. Immutable and thread-safe.
 */
public final class Http {

    private final HttpClient client;
    private final Duration timeout;
    private final Map<String, String> headers;

    /** Creates a client whose requests fail if their response has not begun within the timeout. */
    public Http(Duration timeout) {
        this(timeout, timeout);
    }

    /** Creates such a client with a shorter timeout for connecting. */
    public Http(Duration timeout, Duration connectTimeout) {
        this(builder(connectTimeout).build(), timeout, Map.of());
    }

    /** Creates such a client with its own certificates for HTTPS. */
    public Http(Duration timeout, SSLContext tls) {
        this(builder(timeout).sslContext(tls).build(), timeout, Map.of());
    }

    private Http(HttpClient client, Duration timeout, Map<String, String> headers) {
        this.client = client;
        this.timeout = timeout;
        this.headers = Map.copyOf(headers);
    }

    /** Returns a client that shares this one's connections, and also sends these headers. */
    public Http withHeaders(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(headers);
        all.putAll(more);
        return new Http(client, timeout, all);
    }

    /** Returns a client that shares this one's connections, and also sends the bearer token. */
    public Http withToken(String token) {
        return withHeaders(Map.of("Authorization", "Bearer " + token));
    }

    /** Returns a client that shares this one's connections and connect timeout, with another timeout for responses. */
    public Http withTimeout(Duration other) {
        return new Http(client, other, headers);
    }

    public HttpResponse<String> get(URI url) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(url));
    }

    /** Sends a request without a body or a content type. */
    public HttpResponse<String> send(String method, URI url) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(url).method(method, HttpRequest.BodyPublishers.noBody()));
    }

    public HttpResponse<String> sendJson(String method, URI url, String json) throws IOException, InterruptedException {
        return send(method, url, "application/json", json);
    }

    public HttpResponse<String> send(String method, URI url, String contentType, String body)
            throws IOException, InterruptedException {
        return send(withBody(method, url, contentType, body));
    }

    /** Adds the timeout and the headers to the request, and sends it. For bodies that are binary or chunked. */
    public <T> HttpResponse<T> send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> handler)
            throws IOException, InterruptedException {
        return client.send(complete(request), handler);
    }

    /** Sends a request without a body or a content type, and does not wait. */
    public CompletableFuture<HttpResponse<String>> sendAsync(String method, URI url) {
        return sendAsync(HttpRequest.newBuilder(url).method(method, HttpRequest.BodyPublishers.noBody()));
    }

    public CompletableFuture<HttpResponse<String>> sendAsync(String method, URI url, String contentType, String body) {
        return sendAsync(withBody(method, url, contentType, body));
    }

    public CompletableFuture<HttpResponse<String>> sendJsonAsync(String method, URI url, String json) {
        return sendAsync(method, url, "application/json", json);
    }

    /** Returns the underlying client, for streaming requests and for closing. It has neither timeout nor headers. */
    public HttpClient client() {
        return client;
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return send(request, HttpResponse.BodyHandlers.ofString());
    }

    private CompletableFuture<HttpResponse<String>> sendAsync(HttpRequest.Builder request) {
        return client.sendAsync(complete(request), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest complete(HttpRequest.Builder request) {
        headers.forEach(request::header);
        return request.timeout(timeout).build();
    }

    private static HttpClient.Builder builder(Duration connectTimeout) {
        // Without the default selector, a request on a thread with a transaction is not rejected.
        return HttpClient.newBuilder()
                .proxy(HttpClient.Builder.NO_PROXY)
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(connectTimeout);
    }

    private static HttpRequest.Builder withBody(String method, URI url, String contentType, String body) {
        return HttpRequest.newBuilder(url)
                .header("Content-Type", contentType)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
    }
}
