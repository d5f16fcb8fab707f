package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.transaction.outgoing.LoadBalancers;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import io.micrometer.observation.ObservationRegistry;
import java.util.ArrayList;
import java.util.List;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/** Adds the interceptor to Spring's blocking clients. Every method leaves a client that already has it unchanged. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
public final class RestClients {

    private static final ClientHttpRequestInterceptor SERVICE_URL_RECORDER = (request, body, execution) -> {
        request.getAttributes().put(LoadBalancers.SERVICE_URL, request.getURI());
        return execution.execute(request, body);
    };

    private RestClients() {}

    /** Returns a new builder whose clients can stream outside transactions. */
    public static RestClient.Builder newBuilder() {
        return WatchedRestClient.newBuilder();
    }

    /** Returns a template's interceptors. Calling the getter of its proxy would make it buffer; see {@link TemplatePlacement}. */
    public static List<ClientHttpRequestInterceptor> interceptorsOf(RestTemplate template) {
        if (AopProxyUtils.getSingletonTarget(template) instanceof RestTemplate target) {
            return interceptorsOf(target);
        }
        return template.getRequestFactory() instanceof InterceptorPlacement.Intercepting own
                ? List.of(own.interceptor())
                : template.getInterceptors();
    }

    /** Adds the interceptor to a template that one of Spring Boot's builders is building. */
    public static void customize(RestTemplate template, BranchPropagationInterceptor interceptor) {
        List<ClientHttpRequestInterceptor> chain = template.getInterceptors();
        if (!hasInterceptor(chain)) {
            chain.add(interceptor);
        }
        instrument(template, interceptor);
    }

    /** Adds the interceptor to a builder, and returns whether the builder changed. */
    public static boolean customize(RestClient.Builder builder, BranchPropagationInterceptor interceptor) {
        boolean[] changed = new boolean[1];
        if (!WatchedRestClient.tryAddToFactory(builder, interceptor)) {
            builder.requestInterceptors(chain -> changed[0] = insert(chain, interceptor));
        }
        builder.requestInitializers(initializers -> {
            if (initializers.stream().noneMatch(FallbackInterceptor.class::isInstance)) {
                initializers.add(new FallbackInterceptor(interceptor));
            }
        });
        // The builder has no getter.
        if (SpringWebMember.OBSERVATIONS.getUnlessForeign(builder) instanceof ObservationRegistry registry) {
            builder.observationRegistry(CallFailures.addTo(registry));
            changed[0] |= registry.equals(ObservationRegistry.NOOP);
        }
        return changed[0];
    }

    /** A {@link WatchedRestClient} needs the costly observation only for a status that an outer interceptor replaces. */
    static void observeOnlyOuterInterceptors(RestClient.Builder builder) {
        builder.requestInterceptors(
                chain -> observe(builder, !chain.isEmpty() && !(chain.get(0) instanceof BranchPropagationInterceptor)));
    }

    static void observe(RestClient.Builder builder, boolean needed) {
        if (SpringWebMember.OBSERVATIONS.get(builder) instanceof ObservationRegistry registry) {
            builder.observationRegistry(needed ? CallFailures.addTo(registry) : CallFailures.original(registry));
        }
    }

    public static void instrument(RestTemplate template, BranchPropagationInterceptor interceptor) {
        List<ClientHttpRequestInterceptor> chain = new ArrayList<>(template.getInterceptors());
        if (insert(chain, interceptor)) {
            template.setInterceptors(chain);
        }
        watch(template, interceptor);
    }

    /** Reports the template's failures, and the loss of its interceptor. */
    static void watch(RestTemplate template, BranchPropagationInterceptor interceptor) {
        ObservationRegistry registry = template.getObservationRegistry();
        if (registry != null) {
            template.setObservationRegistry(CallFailures.addTo(registry));
        }
        InterceptorRestorer.addTo(template, interceptor);
    }

    public static RestClient instrument(RestClient client, BranchPropagationInterceptor interceptor) {
        RestClient.Builder builder = client.mutate();
        return customize(builder, interceptor) ? builder.build() : client;
    }

    /**
     * Inserts the interceptor above the load balancer, where the host is the name of the service, and otherwise
     * innermost. One that is already below the load balancer stays there, because the application may list the addresses
     * of instances; the service name is then passed down to it.
     *
     * @return whether the chain changed
     */
    static boolean insert(List<ClientHttpRequestInterceptor> chain, BranchPropagationInterceptor interceptor) {
        int balancer = LoadBalancers.indexIn(chain);
        if (chain.contains(SERVICE_URL_RECORDER) || hasInterceptor(chain.subList(0, balancer))) {
            return false;
        }
        chain.add(balancer, hasInterceptor(chain) ? SERVICE_URL_RECORDER : interceptor);
        return true;
    }

    static boolean hasInterceptor(List<ClientHttpRequestInterceptor> chain) {
        return chain.stream().anyMatch(BranchPropagationInterceptor.class::isInstance);
    }
}
