package dev.concordat.participant.internal.http;

import dev.concordat.participant.internal.support.LibraryMember;
import java.util.List;
import java.util.Objects;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;

/**
 * Lets a request pass through interceptors more than once on Spring 6, as it does on Spring 7. Spring 6 walks the chain
 * with a single iterator, so a repeated request skips every interceptor that has already run. A redirect would then miss
 * the load balancer, and a retry would reuse the branch of the first attempt and lose its vote. Spring has no API to
 * reposition the iterator.
 */
public final class InterceptorChain {

    private InterceptorChain() {}

    /** Makes the next execution start with the interceptor. */
    public static void rewindTo(ClientHttpRequestInterceptor interceptor, ClientHttpRequestExecution execution) {
        rewind(execution, interceptor, 0);
    }

    /** Makes the next execution start after the interceptor. */
    public static void rewindToAfter(ClientHttpRequestInterceptor interceptor, ClientHttpRequestExecution execution) {
        rewind(execution, interceptor, 1);
    }

    private static void rewind(Object execution, Object interceptor, int offset) {
        if (!LibraryMember.SPRING6_ITERATOR.belongsTo(execution)) {
            return;
        }
        Object request = LibraryMember.SPRING6_REQUEST.get(execution);
        List<?> chain = (List<?>) Objects.requireNonNull(LibraryMember.SPRING_INTERCEPTORS.get(request));
        int index = chain.indexOf(interceptor);
        if (index >= 0) {
            LibraryMember.SPRING6_ITERATOR.set(execution, chain.listIterator(index + offset));
        }
    }
}
