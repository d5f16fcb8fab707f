package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.util.Optional;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestInitializer;

/**
 * Attaches the starter's interceptor to a request until that interceptor runs. If the client has lost it, the request reaches
 * {@link DeferredRequest} with the attachment, and is intercepted there.
 */
public record FallbackInterceptor(BranchPropagationInterceptor interceptor) implements ClientHttpRequestInitializer {

    private static final String ATTRIBUTE = FallbackInterceptor.class.getName();

    @Override
    public void initialize(ClientHttpRequest request) {
        if (BranchScope.current().isPresent()) {
            request.getAttributes().put(ATTRIBUTE, interceptor);
        }
    }

    /** Returns the interceptor if it was still attached. */
    static Optional<BranchPropagationInterceptor> detach(HttpRequest request) {
        // An application's own request may have an immutable, empty map.
        return request.getAttributes().containsKey(ATTRIBUTE)
                ? Optional.ofNullable(
                        (BranchPropagationInterceptor) request.getAttributes().remove(ATTRIBUTE))
                : Optional.empty();
    }
}
