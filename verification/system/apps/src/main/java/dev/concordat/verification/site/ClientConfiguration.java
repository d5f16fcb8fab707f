package dev.concordat.verification.site;

import static dev.concordat.verification.site.SecurityConfiguration.CREDENTIALS;

import feign.RequestInterceptor;
import io.netty.resolver.DefaultAddressResolverGroup;
import org.springframework.boot.http.client.ReactorClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.autoconfigure.ClientHttpRequestFactoryBuilderCustomizer;
import org.springframework.boot.http.client.autoconfigure.reactive.ClientHttpConnectorBuilderCustomizer;
import org.springframework.boot.http.client.reactive.ReactorClientHttpConnectorBuilder;
import org.springframework.boot.restclient.RestClientCustomizer;
import org.springframework.boot.restclient.RestTemplateCustomizer;
import org.springframework.boot.webclient.WebClientCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.netty.http.client.HttpClient;

/** Lets every kind of HTTP client call deployed services: it sends the credentials and resolves the names of {@link Host}. */
@Configuration(proxyBeanMethods = false)
@SuppressWarnings("removal") // Applications still use RestTemplate.
public class ClientConfiguration {

    @Bean
    RestClientCustomizer restClientCredentials() {
        return builder -> builder.defaultHeaders(headers -> headers.setAll(CREDENTIALS));
    }

    @Bean
    RestTemplateCustomizer restTemplateCredentials() {
        return template -> template.getClientHttpRequestInitializers()
                .add(request -> request.getHeaders().setAll(CREDENTIALS));
    }

    @Bean
    WebClientCustomizer webClientCredentials() {
        return builder -> builder.defaultHeaders(headers -> headers.setAll(CREDENTIALS));
    }

    @Bean
    RequestInterceptor feignCredentials() {
        return request -> CREDENTIALS.forEach(request::header);
    }

    @Bean
    ClientHttpRequestFactoryBuilderCustomizer<ReactorClientHttpRequestFactoryBuilder> requestFactoryResolver() {
        return builder -> builder.withHttpClientCustomizer(ClientConfiguration::withJdkResolver);
    }

    @Bean
    ClientHttpConnectorBuilderCustomizer<ReactorClientHttpConnectorBuilder> connectorResolver() {
        return builder -> builder.withHttpClientCustomizer(ClientConfiguration::withJdkResolver);
    }

    /** Netty's own resolver ignores the hosts file of the JVM and would query a name server. */
    private static HttpClient withJdkResolver(HttpClient client) {
        return client.resolver(DefaultAddressResolverGroup.INSTANCE);
    }
}
