package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import io.micrometer.observation.ObservationRegistry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestInitializer;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.web.client.RestTemplate;

/**
 * Puts the starter's interceptor back after {@code RestTemplate.setInterceptors} has removed it. A template calls its initializers
 * before a request reads the list of interceptors, and before its observation begins. Thread-safe.
 */
@SuppressWarnings("removal") // Applications still use RestTemplate.
final class InterceptorRestorer implements ClientHttpRequestInitializer {

    private final RestTemplate template;
    private final BranchPropagationInterceptor interceptor;
    private final FallbackInterceptor fallback;
    private @Nullable RestoredClient restored;
    private @Nullable ObservationRegistry observed;

    private InterceptorRestorer(RestTemplate template, BranchPropagationInterceptor interceptor) {
        this.template = template;
        this.interceptor = interceptor;
        this.fallback = new FallbackInterceptor(interceptor);
    }

    static void addTo(RestTemplate template, BranchPropagationInterceptor interceptor) {
        List<ClientHttpRequestInitializer> initializers = template.getClientHttpRequestInitializers();
        if (initializers.stream().noneMatch(InterceptorRestorer.class::isInstance)) {
            initializers.add(0, new InterceptorRestorer(template, interceptor));
        }
    }

    @Override
    public synchronized void initialize(ClientHttpRequest request) {
        List<ClientHttpRequestInterceptor> chain = new ArrayList<>(template.getInterceptors());
        // The request may not read this list: it is empty, another thread replaces it, or a RestClient has a copy.
        fallback.initialize(request);
        if (!chain.isEmpty() && !RestClients.hasInterceptor(chain)) {
            RestClients.insert(template.getInterceptors(), interceptor);
            restored = restored == null ? new RestoredClient() : restored;
        }
        if (restored != null) {
            restored.mark(request);
        }
        observeFailures();
    }

    /** A later customizer, such as that of Boot's metrics, or the application may replace the template's registry. */
    private void observeFailures() {
        ObservationRegistry registry = template.getObservationRegistry();
        if (registry != null && !registry.equals(observed)) {
            observed = CallFailures.addTo(registry);
            template.setObservationRegistry(observed);
        }
    }
}
