package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.support.OwnRequests;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.protocol.internal.StructuredField;
import dev.concordat.protocol.internal.TlsSource;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Repeats a servlet request at another instance, and copies the response. Thread-safe. */
final class ForwardingClient {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    /** Hop-by-hop headers, and headers that this client sets itself. */
    private static final Set<String> EXCLUDED_HEADERS = Set.of(
            "connection",
            "content-length",
            "expect",
            "host",
            "keep-alive",
            "proxy-authenticate",
            "proxy-authorization",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade",
            "http2-settings",
            "concordat-transaction");

    private final Signatures signatures;
    private final @Nullable TlsSource tls;

    /** Created on first use, because the client starts its own threads. */
    private @Nullable HttpClient client;

    /** The header that carries the transaction or snapshot in the forwarded request. */
    record Context(String name, String value, Duration timeLeft) {}

    ForwardingClient(Signatures signatures, @Nullable TlsSource tls) {
        this.signatures = signatures;
        this.tls = tls;
    }

    /** @throws IllegalArgumentException if the request cannot be reproduced */
    HttpRequest copyRequest(HttpServletRequest request, Context header, URI base) throws IOException {
        String query = request.getQueryString();
        String uri = request.getRequestURI();
        // The holder's filters must get the URL that a filter has rewritten here.
        if (request.getAttribute(RequestDispatcher.FORWARD_REQUEST_URI) instanceof String original) {
            uri = original;
            query = (String) request.getAttribute(RequestDispatcher.FORWARD_QUERY_STRING);
        }
        String path = uri.substring(request.getContextPath().length());
        HttpRequest.Builder builder = HttpRequest.newBuilder(
                        URI.create(base + path + (query == null ? "" : "?" + query)))
                .timeout(header.timeLeft().plus(CONNECT_TIMEOUT))
                .method(request.getMethod(), publisher(ForwardedBody.of(request)));
        for (String name : Collections.list(request.getHeaderNames())) {
            if (isForwardable(name)) {
                Collections.list(request.getHeaders(name)).forEach(value -> builder.header(name, value));
            }
        }
        String origin = signatures.isEnabled()
                ? ";" + Signatures.ORIGIN + "="
                        + StructuredField.quote(RequestOrigin.of(request).format())
                : "";
        return builder.setHeader(header.name(), signatures.sign(header.name(), header.value() + origin))
                .build();
    }

    private static BodyPublisher publisher(ForwardedBody body) {
        if (body.length() == 0) {
            return BodyPublishers.noBody();
        }
        BodyPublisher publisher = BodyPublishers.ofInputStream(body::content);
        return body.length() > 0 ? BodyPublishers.fromPublisher(publisher, body.length()) : publisher;
    }

    HttpResponse<InputStream> send(HttpRequest request) throws IOException, InterruptedException {
        try (OwnRequests own = OwnRequests.begin()) {
            return client().send(request, BodyHandlers.ofInputStream());
        }
    }

    /** Replaces the client when the SSL bundle has been reloaded. The old one ends with its last request. */
    private synchronized HttpClient client() {
        if (client == null || (tls != null && !client.sslContext().equals(tls.get()))) {
            HttpClient.Builder builder = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    // The JVM's proxy is for outbound traffic, and its own errors would pass for the holder's response.
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .followRedirects(HttpClient.Redirect.NEVER)
                    .connectTimeout(CONNECT_TIMEOUT);
            if (tls != null) {
                SSLContext context = tls.get();
                SSLParameters parameters = context.getDefaultSSLParameters();
                tls.applyOptions(parameters);
                builder.sslContext(context).sslParameters(parameters);
            }
            client = builder.build();
        }
        return client;
    }

    /** The holder's container completes a relative redirect with its own address, which the caller has not listed. */
    static void copyResponse(
            HttpResponse<InputStream> received, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        String holder = received.uri().resolve("/").toString();
        try (InputStream body = received.body()) {
            response.setStatus(received.statusCode());
            received.headers().map().forEach((name, values) -> {
                if (name.equalsIgnoreCase("location") && values.get(0).startsWith(holder)) {
                    response.setHeader(
                            name,
                            RequestOrigin.of(request).serverUrl() + "/"
                                    + values.get(0).substring(holder.length()));
                } else if (isForwardable(name) || name.equalsIgnoreCase("content-length")) {
                    values.forEach(value -> response.addHeader(name, value));
                }
            });
            body.transferTo(response.getOutputStream());
        }
    }

    private static boolean isForwardable(String header) {
        String name = header.toLowerCase(Locale.ROOT);
        return !EXCLUDED_HEADERS.contains(name) && !name.startsWith(":");
    }
}
