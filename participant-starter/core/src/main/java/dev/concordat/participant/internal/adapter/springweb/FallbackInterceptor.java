package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.outgoing.MissingHookWarning;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestInitializer;
import org.springframework.web.client.RestClient;

/**
 * Attaches the starter's interceptor to a request until that interceptor runs. If the client has lost it, the request reaches
 * {@link DeferredRequest} with the attachment, and is intercepted there. With any other request factory, it causes a warning.
 * Thread-safe.
 */
public final class FallbackInterceptor implements ClientHttpRequestInitializer {

    private static final String ATTRIBUTE = FallbackInterceptor.class.getName();
    private static final String INTERCEPTING_REQUEST = "org.springframework.http.client.InterceptingClientHttpRequest";

    private final BranchPropagationInterceptor interceptor;
    private final MissingHookWarning warning;

    /** Whether the client is known to lack the interceptor. In another client, a cache may respond before that runs. */
    private final boolean lost;

    /** Spring copies a request's attributes to the request below the interceptors, and both share the flag. */
    private record Attachment(FallbackInterceptor fallback, AtomicBoolean detached) {}

    public FallbackInterceptor(BranchPropagationInterceptor interceptor) {
        this(interceptor, false);
    }

    private FallbackInterceptor(BranchPropagationInterceptor interceptor, boolean lost) {
        this.interceptor = interceptor;
        this.warning = new MissingHookWarning(interceptor.opener(), BranchPropagationInterceptor.class);
        this.lost = lost;
    }

    /** Records, before a client is built, whether its builder has lost the interceptor. */
    static void update(RestClient.Builder builder) {
        builder.requestInterceptors(chain -> builder.requestInitializers(initializers -> {
            boolean lost = !RestClients.hasInterceptor(chain);
            // Earlier clients of the builder share this list, and replaceAll would break their iterators.
            for (int i = 0; i < initializers.size(); i++) {
                if (initializers.get(i) instanceof FallbackInterceptor fallback && (lost || fallback.lost)) {
                    initializers.set(i, new FallbackInterceptor(fallback.interceptor, lost));
                }
            }
        }));
    }

    /** If a client has several fallbacks, the first one applies. */
    @Override
    public void initialize(ClientHttpRequest request) {
        if (BranchScope.current().isEmpty() || request.getAttributes().containsKey(ATTRIBUTE)) {
            return;
        }
        request.getAttributes().put(ATTRIBUTE, new Attachment(this, new AtomicBoolean()));
        if (!(request instanceof DeferredRequest)
                && !request.getClass().getName().equals(INTERCEPTING_REQUEST)) {
            warning.onCall(request.getURI());
        }
    }

    /** Returns the interceptor if it was still attached. */
    static Optional<BranchPropagationInterceptor> detach(HttpRequest request) {
        // An application's own request may have an immutable, empty map.
        if (request.getAttributes().containsKey(ATTRIBUTE)
                && request.getAttributes().remove(ATTRIBUTE) instanceof Attachment attachment) {
            attachment.detached().set(true);
            return Optional.of(attachment.fallback().interceptor);
        }
        return Optional.empty();
    }

    /** Warns if a client without the interceptor has executed this request, and its factory has not intercepted it. */
    static void warnIfMissed(HttpRequest executed) {
        if (executed.getAttributes().get(ATTRIBUTE) instanceof Attachment attachment
                && attachment.fallback().lost
                && !attachment.detached().get()) {
            attachment.fallback().warning.onCall(executed.getURI());
        }
    }
}
