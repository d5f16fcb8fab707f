package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.outgoing.MissingHook;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestInitializer;
import org.springframework.web.client.RestClient;

/**
 * Attaches the starter's interceptor to a request until that interceptor runs. If the client has lost it, the request reaches
 * {@link DeferredRequest} with the attachment, and is intercepted there. With any other request factory, it is rejected.
 * Thread-safe.
 */
public final class FallbackInterceptor implements ClientHttpRequestInitializer {

    private static final String ATTRIBUTE = FallbackInterceptor.class.getName();
    private static final String INTERCEPTING_REQUEST = "org.springframework.http.client.InterceptingClientHttpRequest";

    private final BranchPropagationInterceptor interceptor;

    public FallbackInterceptor(BranchPropagationInterceptor interceptor) {
        this.interceptor = interceptor;
    }

    /** Returns the builder, or a copy with the interceptor if the application has removed that. */
    static RestClient.Builder restore(RestClient.Builder builder) {
        List<BranchPropagationInterceptor> lost = new ArrayList<>();
        builder.requestInterceptors(chain -> builder.requestInitializers(initializers -> {
            for (ClientHttpRequestInitializer initializer : initializers) {
                if (initializer instanceof FallbackInterceptor fallback && !RestClients.hasInterceptor(chain)) {
                    lost.add(fallback.interceptor);
                }
            }
        }));
        return lost.isEmpty()
                ? builder
                : builder.clone()
                        .requestInterceptors(chain -> RestClients.insert(chain, lost.get(0)))
                        .requestInitializer(new RestoredClient()::mark);
    }

    /** If a client has several fallbacks, the first one applies. */
    @Override
    public void initialize(ClientHttpRequest request) {
        BranchScope scope = BranchScope.current().orElse(null);
        if (scope == null || isAttached(request)) {
            return;
        }
        request.getAttributes().put(ATTRIBUTE, interceptor);
        if (!(request instanceof DeferredRequest)
                && !request.getClass().getName().equals(INTERCEPTING_REQUEST)) {
            MissingHook.checkRemoved(interceptor.opener(), scope, request.getURI(), BranchPropagationInterceptor.class);
        }
    }

    static boolean isAttached(HttpRequest request) {
        return request.getAttributes().containsKey(ATTRIBUTE);
    }

    /** Returns the interceptor if it was still attached. */
    static Optional<BranchPropagationInterceptor> detach(HttpRequest request) {
        // An application's own request may have an immutable, empty map.
        return isAttached(request)
                        && request.getAttributes().remove(ATTRIBUTE) instanceof BranchPropagationInterceptor attached
                ? Optional.of(attached)
                : Optional.empty();
    }
}
