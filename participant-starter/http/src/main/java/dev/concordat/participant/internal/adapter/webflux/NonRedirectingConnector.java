package dev.concordat.participant.internal.adapter.webflux;

import dev.concordat.participant.internal.adapter.springweb.ClientRedirects;
import dev.concordat.participant.internal.support.Closing;
import java.io.Closeable;
import java.net.URI;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpResponse;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.publisher.Mono;

/**
 * Disables automatic redirects for the {@code WebClient} calls of a global transaction, as {@code NonRedirectingRequestFactory}
 * does for {@code RestClient}. Thread-safe.
 */
public final class NonRedirectingConnector implements ClientHttpConnector, Closeable {

    private final ClientHttpConnector configured;
    private final Supplier<ClientHttpConnector> nonRedirecting;
    private final Supplier<Boolean> redirectsDisabled;
    private final boolean followRedirects;
    private volatile @Nullable ClientHttpConnector created;

    /** Creates a connector; the parameters correspond to those of {@code NonRedirectingRequestFactory}. */
    public NonRedirectingConnector(
            ClientHttpConnector configured, Supplier<ClientHttpConnector> nonRedirecting, boolean followRedirects) {
        this.configured = configured;
        this.nonRedirecting = SingletonSupplier.of(() -> {
            ClientHttpConnector second = nonRedirecting.get();
            created = second;
            return second;
        });
        this.redirectsDisabled = SingletonSupplier.of(() -> ClientRedirects.areDisabled(this.nonRedirecting.get()));
        this.followRedirects = followRedirects;
    }

    /** Marks a call of a global transaction in Reactor's context. */
    public static final class CallMarker {

        private volatile boolean redirectLeftToFilter;

        /**
         * Returns whether the application wants redirects to be followed and the connector leaves that to the filter.
         */
        public boolean isRedirectLeftToFilter() {
            return redirectLeftToFilter;
        }
    }

    @Override
    public Mono<ClientHttpResponse> connect(
            HttpMethod method, URI uri, Function<? super ClientHttpRequest, Mono<Void>> callback) {
        return Mono.deferContextual(context -> {
            CallMarker marker = context.getOrDefault(CallMarker.class, null);
            if (marker == null) {
                return configured.connect(method, uri, callback);
            }
            ClientHttpConnector connector = nonRedirecting.get();
            if (!redirectsDisabled.get()) {
                return connector.connect(method, uri, callback);
            }
            marker.redirectLeftToFilter = followRedirects;
            return connector.connect(method, uri, request -> {
                request.beforeCommit(() -> Mono.fromRunnable(() -> ClientRedirects.markReported(request.getHeaders())));
                return callback.apply(request);
            });
        });
    }

    @Override
    public void close() {
        try {
            Closing.close(configured);
        } finally {
            Closing.close(created);
        }
    }
}
