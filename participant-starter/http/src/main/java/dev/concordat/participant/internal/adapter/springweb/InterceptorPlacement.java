package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/**
 * Keeps the starter's interceptor in the request factory of one {@code RestClient.Builder}, until something accesses the builder's
 * list of interceptors. From then on, Spring buffers every request's body, even if that list is empty. Thread-safe.
 */
final class InterceptorPlacement {

    private boolean inList;
    private @Nullable ClientHttpRequestFactory factory;
    private @Nullable BranchPropagationInterceptor interceptor;

    private InterceptorPlacement(boolean inList) {
        this.inList = inList;
    }

    /** Returns the placement for a builder that nothing has configured yet. */
    static InterceptorPlacement inFactory() {
        return new InterceptorPlacement(false);
    }

    static InterceptorPlacement inList() {
        return new InterceptorPlacement(true);
    }

    /** Returns the placement for a client or builder that is made from this one. */
    synchronized InterceptorPlacement copy() {
        InterceptorPlacement copy = new InterceptorPlacement(inList);
        copy.factory = factory;
        copy.interceptor = interceptor;
        return copy;
    }

    /** Returns false if the interceptor must go into the list, as it must if Spring chooses the factory. */
    synchronized boolean tryAdd(RestClient.Builder builder, BranchPropagationInterceptor added) {
        inList |= factory == null;
        if (!inList && factory != null && interceptor == null) {
            interceptor = added;
            setFactory(builder, factory);
        }
        return !inList;
    }

    synchronized void setFactory(RestClient.Builder builder, ClientHttpRequestFactory configured) {
        factory = configured;
        builder.requestFactory(inList || interceptor == null ? configured : new Intercepting(configured, interceptor));
    }

    synchronized void moveToList(RestClient.Builder builder) {
        BranchPropagationInterceptor moved = interceptor;
        if (!inList && moved != null && factory != null) {
            // In this order, a client that is built concurrently cannot miss the interceptor.
            builder.requestInterceptor(moved).requestFactory(factory);
        }
        inList = true;
    }

    synchronized boolean isInList() {
        return inList;
    }

    /** Runs the interceptor, and buffers a body only in a transaction. */
    record Intercepting(ClientHttpRequestFactory delegate, BranchPropagationInterceptor interceptor)
            implements ClientHttpRequestFactory {

        @Override
        public ClientHttpRequest createRequest(URI uri, HttpMethod method) throws IOException {
            return BranchScope.current().isEmpty()
                    ? StreamingRequest.of(delegate.createRequest(uri, method), interceptor)
                    : new InterceptingClientHttpRequestFactory(delegate, List.of(interceptor))
                            .createRequest(uri, method);
        }
    }
}
