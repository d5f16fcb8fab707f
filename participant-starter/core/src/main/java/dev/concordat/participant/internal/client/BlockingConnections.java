package dev.concordat.participant.internal.client;

import dev.concordat.protocol.LeaderHeader;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URL;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Sends POST requests entirely on the calling thread. Every commit waits for two polls, and {@link
 * java.net.http.HttpClient} would pass each through several threads. A request may be sent twice if a keep-alive
 * connection turns out to be closed. Thread-safe.
 */
final class BlockingConnections {

    private final CoordinatorSettings settings;
    private final Set<HttpURLConnection> open = ConcurrentHashMap.newKeySet();
    private final Map<String, Tls> tls = new ConcurrentHashMap<>();

    /** Caches the socket factory, because connections are reused only with the same factory. */
    private record Tls(@Nullable SSLContext context, SSLSocketFactory sockets) {}

    /**
     * A coordinator's response.
     *
     * @param leader the value of the header that names the leader
     */
    record Response(int status, @Nullable String leader, String body) {}

    BlockingConnections(CoordinatorSettings settings) {
        this.settings = settings;
    }

    /** Sends the body to the URL of the request, with its headers. An interrupt does not end the call; {@link #abort} does. */
    Response post(Endpoint node, HttpRequest request, byte[] body, Duration timeout) throws IOException {
        URL url = request.uri().toURL();
        HttpURLConnection connection = (HttpURLConnection)
                (node.proxyAddress() == null
                        ? url.openConnection()
                        : url.openConnection(new Proxy(Proxy.Type.HTTP, node.proxyAddress())));
        Supplier<SSLContext> contexts = settings.tls();
        if ((contexts != null || node.serverName() != null) && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(sockets(contexts == null ? null : contexts.get(), node.serverName()));
        }
        connection.setConnectTimeout((int) settings.connectTimeout().toMillis());
        connection.setReadTimeout((int) timeout.toMillis());
        connection.setInstanceFollowRedirects(false);
        connection.setDoOutput(true);
        request.headers().map().forEach((name, values) -> connection.setRequestProperty(name, values.get(0)));
        open.add(connection);
        try {
            connection.getOutputStream().write(body);
            int status = connection.getResponseCode();
            try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                return new Response(
                        status,
                        connection.getHeaderField(LeaderHeader.NAME),
                        in == null ? "" : new String(in.readNBytes(BoundedBody.MAX_BYTES), StandardCharsets.UTF_8));
            }
        } finally {
            open.remove(connection);
        }
    }

    private SSLSocketFactory sockets(@Nullable SSLContext context, @Nullable String serverName) {
        String key = Objects.requireNonNullElse(serverName, "");
        Tls cached = tls.get(key);
        if (cached == null || !Objects.equals(cached.context(), context)) {
            SSLSocketFactory sockets =
                    context == null ? HttpsURLConnection.getDefaultSSLSocketFactory() : context.getSocketFactory();
            cached = new Tls(context, serverName == null ? sockets : new SniSocketFactory(sockets, serverName));
            tls.put(key, cached);
        }
        return cached.sockets();
    }

    /** Closes the connections of the calls in progress. */
    void abort() {
        open.forEach(HttpURLConnection::disconnect);
    }
}
