package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.support.Closing;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.TransactionHeader;
import java.io.IOException;
import java.net.URI;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.function.SingletonSupplier;

/**
 * Sends the calls of a global transaction through a client that does not follow redirects, because a redirect would
 * lose the votes in the response. Other requests use the application's settings. Thread-safe.
 */
public final class NonRedirectingRequestFactory implements ClientHttpRequestFactory, DisposableBean {

    private final ClientHttpRequestFactory configured;
    private final Supplier<ClientHttpRequestFactory> nonRedirecting;
    private final Supplier<Boolean> redirectsDisabled;
    private final boolean followRedirects;
    private final RestoredClient restoredClient = new RestoredClient();
    private volatile @Nullable ClientHttpRequestFactory created;

    /**
     * Creates a factory that delegates to one of two factories.
     *
     * @param configured the factory with the application's settings
     * @param nonRedirecting the same factory with redirects disabled and its default limits raised; created on first use
     * @param followRedirects whether the application wants redirects to be followed
     */
    public NonRedirectingRequestFactory(
            ClientHttpRequestFactory configured,
            Supplier<ClientHttpRequestFactory> nonRedirecting,
            boolean followRedirects) {
        this.configured = configured;
        this.nonRedirecting = SingletonSupplier.of(() -> {
            ClientHttpRequestFactory second = nonRedirecting.get();
            created = second;
            return second;
        });
        this.redirectsDisabled = SingletonSupplier.of(() -> ClientRedirects.areDisabled(this.nonRedirecting.get()));
        this.followRedirects = followRedirects;
    }

    @Override
    public ClientHttpRequest createRequest(URI uri, HttpMethod method) throws IOException {
        return BranchScope.current().isEmpty()
                ? configured.createRequest(uri, method)
                : new DeferredRequest(uri, method, this);
    }

    ClientHttpResponse execute(DeferredRequest request) throws IOException {
        if (request.getHeaders().getFirst(TransactionHeader.NAME) == null
                && !Signatures.isSigned(request.getHeaders().getFirst(ReadOnlyHeader.NAME))) {
            return request.send(configured);
        }
        if (!canDisableRedirects()) {
            return request.send(nonRedirecting.get());
        }
        ClientRedirects.markReported(request.getHeaders());
        return new DeferredResponse(request.send(nonRedirecting.get()), followRedirects);
    }

    /** Returns the client of the requests that arrive here without having passed the interceptor. */
    RestoredClient restoredClient() {
        return restoredClient;
    }

    public boolean canDisableRedirects() {
        return redirectsDisabled.get();
    }

    @Override
    public void destroy() {
        try {
            Closing.close(configured);
        } finally {
            Closing.close(created);
        }
    }
}
