package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.util.ArrayList;
import java.util.List;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestInitializer;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.web.client.RestTemplate;

/**
 * Puts the starter's interceptor back after {@code RestTemplate.setInterceptors} has removed it. A template calls its initializers
 * before a request reads the list of interceptors. Thread-safe.
 */
final class InterceptorRestorer implements ClientHttpRequestInitializer {

    private static final String ATTRIBUTE = InterceptorRestorer.class.getName();

    private final RestTemplate template;
    private final BranchPropagationInterceptor interceptor;
    private boolean restored;

    private InterceptorRestorer(RestTemplate template, BranchPropagationInterceptor interceptor) {
        this.template = template;
        this.interceptor = interceptor;
    }

    static void addTo(RestTemplate template, BranchPropagationInterceptor interceptor) {
        List<ClientHttpRequestInitializer> initializers = template.getClientHttpRequestInitializers();
        if (initializers.stream().noneMatch(InterceptorRestorer.class::isInstance)) {
            initializers.add(new InterceptorRestorer(template, interceptor));
        }
    }

    /**
     * Whether the request's client had lost the interceptor. Released programs call third parties through such clients, so
     * strict mode sends the read-only marker to an unlisted host instead of rejecting the request.
     */
    static boolean isRestored(HttpRequest request) {
        return request.getAttributes().containsKey(ATTRIBUTE);
    }

    static void markRestored(HttpRequest request) {
        request.getAttributes().put(ATTRIBUTE, true);
    }

    @Override
    public synchronized void initialize(ClientHttpRequest request) {
        List<ClientHttpRequestInterceptor> chain = new ArrayList<>(template.getInterceptors());
        // The request may not read this list: it is empty, another thread replaces it, or a RestClient has a copy.
        new FallbackInterceptor(interceptor).initialize(request);
        if (!chain.isEmpty() && !RestClients.hasInterceptor(chain)) {
            RestClients.insert(template.getInterceptors(), interceptor);
            restored = true;
        }
        if (restored) {
            markRestored(request);
        }
    }
}
