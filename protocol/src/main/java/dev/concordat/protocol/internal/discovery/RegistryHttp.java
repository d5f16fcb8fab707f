package dev.concordat.protocol.internal.discovery;

import dev.concordat.protocol.internal.TlsSource;
import dev.concordat.protocol.internal.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Sends JSON requests to a registry, and fails over to its next endpoint. Thread-safe. */
public final class RegistryHttp {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_BODY_EXCERPT = 200;

    private final List<URI> endpoints;
    private final @Nullable Supplier<SSLContext> tls;
    private @Nullable HttpClient client;
    private volatile int preferred;

    /** The registry returned an error status. */
    public static final class RejectedException extends IOException {
        private static final long serialVersionUID = 1L;

        private final int status;

        RejectedException(URI url, int status, String body) {
            super(url + " returned " + status + " "
                    + body.substring(0, Math.min(MAX_BODY_EXCERPT, body.length()))
                            .strip());
            this.status = status;
        }

        int status() {
            return status;
        }
    }

    /**
     * Creates a client that has not connected yet.
     *
     * @param tls supplies the current SSL context; null for the JVM's default
     * @throws IllegalArgumentException if an endpoint is unusable, with the reason as a clause
     */
    public RegistryHttp(List<String> endpoints, @Nullable Supplier<SSLContext> tls) {
        this.endpoints =
                endpoints.stream().map(text -> endpoint(text, tls != null)).toList();
        this.tls = tls;
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("it is empty");
        }
    }

    /** The message does not quote the text, which may contain a password. */
    private static URI endpoint(String text, boolean secure) {
        if (!text.matches(
                "https?://([A-Za-z0-9][A-Za-z0-9.-]*|\\[[0-9A-Fa-f:]+])(:[0-9]{1,5})?(/[A-Za-z0-9._~/-]*)?")) {
            throw new IllegalArgumentException("an entry is not an http or https URL without credentials");
        }
        if (secure && !text.startsWith("https:")) {
            throw new IllegalArgumentException("an entry is not an https URL, although an SSL bundle is set");
        }
        URI url = URI.create(text.replaceFirst("/+$", ""));
        if (url.getHost() == null || url.getPort() > 65_535) {
            throw new IllegalArgumentException("an entry has an invalid host or port");
        }
        return url;
    }

    /** Returns the body of a successful response. The request must be safe to repeat. */
    public String send(String method, String path, Map<String, String> headers, Object body)
            throws IOException, InterruptedException {
        IOException failure = null;
        int first = preferred;
        for (int attempt = 0; attempt < endpoints.size(); attempt++) {
            int index = (first + attempt) % endpoints.size();
            URI url = URI.create(endpoints.get(index) + path);
            HttpRequest.Builder request = HttpRequest.newBuilder(url)
                    .header("Content-Type", "application/json")
                    .method(
                            method,
                            HttpRequest.BodyPublishers.ofString(Json.wire().write(body)));
            headers.forEach(request::header);
            Response response;
            try {
                response = exchange(request.timeout(TIMEOUT).build());
            } catch (IOException e) {
                failure = new IOException("no response from " + url + ": " + e, e);
                continue;
            }
            if (response.statusCode() > 500) {
                failure = new RejectedException(url, response.statusCode(), response.body());
                continue;
            }
            preferred = index;
            if (response.statusCode() != 200) {
                throw new RejectedException(url, response.statusCode(), response.body());
            }
            return response.body();
        }
        throw Objects.requireNonNull(failure);
    }

    private record Response(int statusCode, String body) {}

    /** An error counts even without its body: etcd 3.4 appends trailers, on which the JDK's client fails if assertions are enabled. */
    private Response exchange(HttpRequest request) throws IOException, InterruptedException {
        AtomicInteger status = new AtomicInteger();
        try {
            String body = client().send(request, head -> {
                        status.set(head.statusCode());
                        return HttpResponse.BodyHandlers.ofString().apply(head);
                    })
                    .body();
            return new Response(status.get(), body);
        } catch (IOException e) {
            if (status.get() < 400) {
                throw e;
            }
            return new Response(status.get(), "with an unreadable body");
        }
    }

    private synchronized HttpClient client() {
        SSLContext context = tls == null ? null : tls.get();
        if (client == null || (context != null && !context.equals(client.sslContext()))) {
            HttpClient.Builder builder =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
            if (context != null) {
                builder.sslContext(context)
                        .sslParameters(TlsSource.withOptions(tls, context.getDefaultSSLParameters()));
            }
            client = builder.build();
        }
        return client;
    }
}
