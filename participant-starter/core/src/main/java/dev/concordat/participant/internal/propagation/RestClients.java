package dev.concordat.participant.internal.propagation;

import dev.concordat.participant.internal.http.LoadBalancers;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.util.ArrayList;
import java.util.List;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/** Adds the interceptor to Spring's blocking clients. Every method leaves a client that already has it unchanged. */
public final class RestClients {

    private static final ClientHttpRequestInterceptor SERVICE_URL_RECORDER = (request, body, execution) -> {
        request.getAttributes().put(LoadBalancers.SERVICE_URL, request.getURI());
        return execution.execute(request, body);
    };

    private RestClients() {}

    /** Adds the interceptor to a template that one of Spring Boot's builders is building. */
    public static void customize(RestTemplate template, BranchPropagationInterceptor interceptor) {
        List<ClientHttpRequestInterceptor> chain = template.getInterceptors();
        if (chain.stream().noneMatch(BranchPropagationInterceptor.class::isInstance)) {
            chain.add(interceptor);
        }
        instrument(template, interceptor);
    }

    public static void instrument(RestTemplate template, BranchPropagationInterceptor interceptor) {
        List<ClientHttpRequestInterceptor> chain = new ArrayList<>(template.getInterceptors());
        if (insert(chain, interceptor)) {
            template.setInterceptors(chain);
        }
    }

    public static RestClient instrument(RestClient client, BranchPropagationInterceptor interceptor) {
        boolean[] changed = new boolean[1];
        RestClient.Builder builder =
                client.mutate().requestInterceptors(chain -> changed[0] = insert(chain, interceptor));
        return changed[0] ? builder.build() : client;
    }

    /**
     * Inserts the interceptor above the load balancer, where the host is the name of the service, and otherwise
     * innermost. One that is already below the load balancer stays there, because the application may list the addresses
     * of instances; the service name is then passed down to it.
     *
     * @return whether the chain changed
     */
    public static boolean insert(List<ClientHttpRequestInterceptor> chain, BranchPropagationInterceptor interceptor) {
        int balancer = LoadBalancers.indexIn(chain);
        if (chain.contains(SERVICE_URL_RECORDER) || hasInterceptor(chain.subList(0, balancer))) {
            return false;
        }
        chain.add(balancer, hasInterceptor(chain) ? SERVICE_URL_RECORDER : interceptor);
        return true;
    }

    private static boolean hasInterceptor(List<ClientHttpRequestInterceptor> chain) {
        return chain.stream().anyMatch(BranchPropagationInterceptor.class::isInstance);
    }
}
