package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.transaction.outgoing.LoadBalancers;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.support.HttpRequestWrapper;

/** The part of a request's interceptor chain that follows one interceptor. Spring has no API to inspect or extend it. */
final class InterceptorChain {

    private final List<ClientHttpRequestInterceptor> inner;
    private final ClientHttpRequestExecution end;

    public InterceptorChain(List<ClientHttpRequestInterceptor> inner, ClientHttpRequestExecution end) {
        this.inner = inner;
        this.end = end;
    }

    /** Returns empty if no interceptor follows, or if Spring is not executing the request. */
    public static Optional<InterceptorChain> below(
            ClientHttpRequestInterceptor interceptor, HttpRequest request, ClientHttpRequestExecution execution) {
        Object root = root(request, execution);
        if (root == null) {
            return Optional.empty();
        }
        List<ClientHttpRequestInterceptor> chain = interceptorsOf(root);
        int next = chain.indexOf(interceptor) + 1;
        int last = chain.lastIndexOf(interceptor);
        // An application may have added the interceptor again. Below a load balancer, the caller may then be that copy.
        boolean ambiguous = last >= next && last > LoadBalancers.indexIn(chain);
        if (next == 0 || next == chain.size() || ambiguous) {
            return Optional.empty();
        }
        List<ClientHttpRequestInterceptor> inner = new ArrayList<>(chain.subList(next, chain.size()));
        inner.removeIf(interceptor::equals);
        return Optional.of(new InterceptorChain(inner, end(root, chain)));
    }

    private static @Nullable Object root(HttpRequest request, ClientHttpRequestExecution execution) {
        if (SpringWebMember.SPRING6_REQUEST.belongsTo(execution)) {
            return SpringWebMember.SPRING6_REQUEST.get(execution);
        }
        if (request instanceof HttpRequestWrapper wrapper) {
            return root(wrapper.getRequest(), execution);
        }
        return SpringWebMember.INTERCEPTORS.getUnlessForeign(request) == null ? null : request;
    }

    /** Obtains the execution that sends a request, by running the request with one interceptor that only keeps it. */
    @SuppressWarnings("NullAway") // That interceptor's response is not used.
    private static ClientHttpRequestExecution end(Object root, List<ClientHttpRequestInterceptor> chain) {
        ClientHttpRequestExecution[] end = new ClientHttpRequestExecution[1];
        SpringWebMember.INTERCEPTORS.set(root, List.<ClientHttpRequestInterceptor>of((request, body, next) -> {
            end[0] = next;
            return null;
        }));
        try {
            SpringWebMember.EXECUTE.get(root, ((HttpRequest) root).getHeaders(), new byte[0]);
        } finally {
            SpringWebMember.INTERCEPTORS.set(root, chain);
        }
        return Objects.requireNonNull(end[0]);
    }

    /** Returns an execution of the inner interceptors and then {@code last}, which may be repeated. */
    public ClientHttpRequestExecution endingWith(ClientHttpRequestInterceptor last) {
        ClientHttpRequestExecution execution = link(last, end);
        for (int i = inner.size() - 1; i >= 0; i--) {
            execution = link(inner.get(i), execution);
        }
        return execution;
    }

    private static ClientHttpRequestExecution link(
            ClientHttpRequestInterceptor interceptor, ClientHttpRequestExecution next) {
        return (request, body) -> interceptor.intercept(request, body, next);
    }

    /**
     * Makes the next execution start with the interceptor, or {@code offset} places later. Spring 6 walks the chain with a
     * single iterator, so a repeated request skips every interceptor that has already run. A retry would then reuse the branch
     * of the first attempt and lose its vote, and a redirect would miss the load balancer.
     */
    public static void rewindTo(
            ClientHttpRequestInterceptor interceptor, int offset, ClientHttpRequestExecution execution) {
        if (SpringWebMember.SPRING6_ITERATOR.belongsTo(execution)) {
            List<?> chain = interceptorsOf(SpringWebMember.SPRING6_REQUEST.get(execution));
            int index = chain.indexOf(interceptor);
            if (index >= 0) {
                SpringWebMember.SPRING6_ITERATOR.set(execution, chain.listIterator(index + offset));
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static List<ClientHttpRequestInterceptor> interceptorsOf(@Nullable Object request) {
        return (List<ClientHttpRequestInterceptor>) Objects.requireNonNull(SpringWebMember.INTERCEPTORS.get(request));
    }
}
