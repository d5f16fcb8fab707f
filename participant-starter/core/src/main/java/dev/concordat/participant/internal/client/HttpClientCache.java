package dev.concordat.participant.internal.client;

import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the HTTP client for the coordinators, with the current SSL context. After a certificate change, new requests
 * use new connections, while requests in flight finish on the old ones. Thread-safe.
 */
final class HttpClientCache {

    private final CoordinatorSettings settings;
    private final Map<Endpoint, CachedClient> byAddress = new ConcurrentHashMap<>();
    private volatile CachedClient shared;

    private record CachedClient(@Nullable SSLContext context, HttpClient client) {}

    HttpClientCache(CoordinatorSettings settings) {
        this.settings = settings;
        this.shared = create(context(), null);
    }

    HttpClient client(Endpoint node) {
        SSLContext context = context();
        if (node.address() != null) {
            return byAddress.compute(
                            node,
                            (unused, cached) -> cached != null && Objects.equals(cached.context, context)
                                    ? cached
                                    : create(context, node))
                    .client;
        }
        CachedClient current = shared;
        if (!Objects.equals(current.context, context)) {
            current = create(context, null);
            shared = current;
        }
        return current.client;
    }

    /** Releases the clients of all other nodes. */
    void retain(Collection<Endpoint> nodes) {
        byAddress.keySet().retainAll(nodes);
    }

    private @Nullable SSLContext context() {
        Supplier<SSLContext> tls = settings.tls();
        return tls == null ? null : tls.get();
    }

    private CachedClient create(@Nullable SSLContext context, @Nullable Endpoint node) {
        // HTTP/2 by upgrade costs a round trip and gains nothing here; redirects could lead anywhere.
        HttpClient.Builder client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(settings.connectTimeout());
        if (context != null) {
            client.sslContext(context);
        }
        if (node != null && node.proxyAddress() != null) {
            client.proxy(ProxySelector.of(node.proxyAddress()));
        }
        if (node != null && node.serverName() != null) {
            SSLParameters parameters = new SSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(node.serverName())));
            client.sslParameters(parameters);
        }
        return new CachedClient(context, client.build());
    }
}
