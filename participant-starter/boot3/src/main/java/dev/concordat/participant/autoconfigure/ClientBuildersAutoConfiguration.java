package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.http.NonRedirectingConnector;
import dev.concordat.participant.propagation.BranchPropagationFilter;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorSettings;
import org.springframework.boot.web.client.RestTemplateBuilder;
import org.springframework.boot.web.reactive.function.client.WebClientCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Adds propagation to the HTTP client builders of Spring Boot 3. */
@AutoConfiguration(after = {ConcordatAutoConfiguration.class, ConcordatClientsAutoConfiguration.class})
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
class ClientBuildersAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RestClient.class)
    @ConditionalOnBean(BranchPropagationInterceptor.class)
    static class RestClientBuilderConfiguration {

        @Bean
        @ConditionalOnMissingBean
        @Order(Ordered.LOWEST_PRECEDENCE)
        PropagatingRestClientCustomizer propagatingRestClientCustomizer(BranchPropagationInterceptor interceptor) {
            return new PropagatingRestClientCustomizer(interceptor);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RestTemplate.class)
    @ConditionalOnBean(BranchPropagationInterceptor.class)
    static class RestTemplateBuilderConfiguration {

        /** An application's own builder bean replaces Boot's, and has none of the customizer beans. */
        @Bean
        @ConditionalOnMissingBean(name = "concordatRestTemplateBuilderBeans")
        static BeanPostProcessor concordatRestTemplateBuilderBeans(
                ObjectProvider<PropagatingRestClientCustomizer> customizer) {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    return bean.getClass() == RestTemplateBuilder.class
                            ? ((RestTemplateBuilder) bean).additionalCustomizers(customizer.getObject())
                            : bean;
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({WebClient.class, WebClientCustomizer.class})
    @ConditionalOnBean(BranchPropagationFilter.class)
    static class WebClientBuilderConfiguration {

        @Bean
        @ConditionalOnMissingBean(name = "concordatWebClientCustomizer")
        @Order(Ordered.LOWEST_PRECEDENCE)
        WebClientCustomizer concordatWebClientCustomizer(BranchPropagationFilter filter) {
            return filter::customize;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({ClientHttpConnectorBuilder.class, ClientHttpConnector.class, Mono.class})
    static class ConnectorConfiguration {

        @Bean
        static BeanPostProcessor concordatSteadyConnectors() {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    return bean instanceof ClientHttpConnectorBuilder<?> builder && !(bean instanceof Steady)
                            ? new Steady(builder)
                            : bean;
                }
            };
        }
    }

    /** Builds each connector in two variants: with the application's settings, and with redirects disabled. */
    private record Steady(ClientHttpConnectorBuilder<?> builder)
            implements ClientHttpConnectorBuilder<ClientHttpConnector> {

        @Override
        public ClientHttpConnector build(@Nullable ClientHttpConnectorSettings settings) {
            ClientHttpConnector wanted = builder.build(settings);
            ClientHttpConnectorSettings given = settings == null ? ClientHttpConnectorSettings.defaults() : settings;
            if (given.redirects() == HttpRedirects.DONT_FOLLOW) {
                return new NonRedirectingConnector(wanted, () -> wanted, false);
            }
            ClientHttpConnectorSettings still = given.withRedirects(HttpRedirects.DONT_FOLLOW);
            return new NonRedirectingConnector(wanted, () -> builder.build(still), true);
        }

        @Override
        public ClientHttpConnectorBuilder<ClientHttpConnector> withCustomizer(
                Consumer<ClientHttpConnector> customizer) {
            return new Steady(builder.withCustomizer(customizer::accept));
        }

        @Override
        public ClientHttpConnectorBuilder<ClientHttpConnector> withCustomizers(
                Collection<Consumer<ClientHttpConnector>> customizers) {
            return new Steady(builder.withCustomizer(connector -> customizers.forEach(each -> each.accept(connector))));
        }
    }
}
