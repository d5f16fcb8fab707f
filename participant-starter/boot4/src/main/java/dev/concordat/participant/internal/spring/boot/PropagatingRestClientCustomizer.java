package dev.concordat.participant.internal.spring.boot;

import dev.concordat.participant.internal.adapter.springweb.FallbackInterceptor;
import dev.concordat.participant.internal.adapter.springweb.RestClients;
import dev.concordat.participant.internal.adapter.springweb.StreamingRestTemplate;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import org.springframework.boot.restclient.RestClientCustomizer;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.boot.restclient.RestTemplateCustomizer;
import org.springframework.boot.restclient.RestTemplateRequestCustomizer;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/** Adds the interceptor to all clients from Boot's builders, including HTTP interface groups. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
public final class PropagatingRestClientCustomizer implements RestClientCustomizer, RestTemplateCustomizer {

    private final BranchPropagationInterceptor interceptor;

    /** Creates a customizer that adds this interceptor. */
    public PropagatingRestClientCustomizer(BranchPropagationInterceptor interceptor) {
        this.interceptor = interceptor;
    }

    /** Returns a builder with this customizer, and with a fallback because {@code customizers(...)} replaces it. */
    public RestTemplateBuilder addTo(RestTemplateBuilder builder) {
        RestTemplateRequestCustomizer<ClientHttpRequest> fallback = new FallbackInterceptor(interceptor)::initialize;
        return StreamingRestTemplate.builtBy(
                RestTemplateBuilder.class,
                builder.additionalCustomizers(this).additionalRequestCustomizers(fallback),
                RestTemplateBuilder::configure);
    }

    @Override
    public void customize(RestClient.Builder builder) {
        RestClients.customize(builder, interceptor);
    }

    @Override
    public void customize(RestTemplate template) {
        RestClients.customize(template, interceptor);
    }
}
