package dev.concordat.participant.propagation;

import java.util.ArrayList;
import java.util.List;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/** Adds the interceptor to Spring's blocking clients. Every method leaves a client that already has it unchanged. */
final class RestClients {

    /** The request attribute that holds the URL as it was above the load balancer. */
    static final String SERVICE_URL = RestClients.class.getName() + ".serviceUrl";

    private static final ClientHttpRequestInterceptor SERVICE_URL_RECORDER = (request, body, execution) -> {
        request.getAttributes().put(SERVICE_URL, request.getURI());
        return execution.execute(request, body);
    };

    private RestClients() {}

    static void instrument(RestTemplate template, BranchPropagationInterceptor interceptor) {
        List<ClientHttpRequestInterceptor> chain = new ArrayList<>(template.getInterceptors());
        if (insert(chain, interceptor)) {
            template.setInterceptors(chain);
        }
    }

    static RestClient instrument(RestClient client, BranchPropagationInterceptor interceptor) {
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
    static boolean insert(List<ClientHttpRequestInterceptor> chain, BranchPropagationInterceptor interceptor) {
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
