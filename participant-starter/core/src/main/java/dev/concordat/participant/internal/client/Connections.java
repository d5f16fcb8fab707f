package dev.concordat.participant.internal.client;

import java.net.http.HttpClient;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the HTTP client for the coordinators, with the current SSL context. After a certificate change, new requests
 * use new connections, while requests in flight finish on the old ones. Thread-safe.
 */
final class Connections {

    private final CoordinatorSettings settings;
    private volatile Made made;

    private record Made(@Nullable SSLContext context, HttpClient client) {}

    Connections(CoordinatorSettings settings) {
        this.settings = settings;
        this.made = make(context());
    }

    HttpClient client() {
        SSLContext context = context();
        Made present = made;
        if (!Objects.equals(present.context, context)) {
            present = make(context);
            made = present;
        }
        return present.client;
    }

    private @Nullable SSLContext context() {
        Supplier<SSLContext> tls = settings.tls();
        return tls == null ? null : tls.get();
    }

    private Made make(@Nullable SSLContext context) {
        // HTTP/2 by upgrade costs a round trip and gains nothing here; redirects could lead anywhere.
        HttpClient.Builder client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(settings.connectTimeout());
        if (context != null) {
            client.sslContext(context);
        }
        return new Made(context, client.build());
    }
}
