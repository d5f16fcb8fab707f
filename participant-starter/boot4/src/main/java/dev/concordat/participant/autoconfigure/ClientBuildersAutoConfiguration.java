package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.springweb.BootRestClientBuilders;
import dev.concordat.participant.internal.spring.boot.HttpServiceBuilders;
import dev.concordat.participant.internal.spring.boot.NonRedirectingConnectorBuilder;
import dev.concordat.participant.internal.spring.boot.PropagatingRestClientCustomizer;
import dev.concordat.participant.internal.support.BeanReplacer;
import dev.concordat.participant.internal.support.InterfaceWrapper;
import dev.concordat.participant.propagation.BranchPropagationFilter;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.boot.restclient.RestClientCustomizer;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.boot.restclient.autoconfigure.RestClientAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.RestClientBuilderConfigurer;
import org.springframework.boot.webclient.WebClientCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Adds propagation to the HTTP client builders of Spring Boot 4. */
@AutoConfiguration(
        after = {ConcordatAutoConfiguration.class, ConcordatClientsAutoConfiguration.class},
        afterName = ClientBuildersAutoConfiguration.SERVICE_GROUPS + "HttpServiceClientAutoConfiguration")
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@SuppressWarnings("removal") // Applications still use RestTemplate.
class ClientBuildersAutoConfiguration {

    static final String SERVICE_GROUPS = "org.springframework.boot.restclient.autoconfigure.service.";

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RestClientCustomizer.class)
    @ConditionalOnBean(BranchPropagationInterceptor.class)
    static class RestClientBuilderConfiguration {

        @Bean
        @ConditionalOnMissingBean
        @Order(Ordered.LOWEST_PRECEDENCE)
        PropagatingRestClientCustomizer propagatingRestClientCustomizer(BranchPropagationInterceptor interceptor) {
            return new PropagatingRestClientCustomizer(interceptor);
        }

        @Bean
        static BootRestClientBuilders concordatBootRestClientBuilders(ConfigurableListableBeanFactory beans) {
            return new BootRestClientBuilders(
                    beans,
                    RestClientAutoConfiguration.class,
                    builder -> beans.getBean(RestClientBuilderConfigurer.class).configure(builder));
        }

        /** Without Boot's configurer, one of the application could still supply a builder later. */
        @Bean
        @ConditionalOnMissingBean
        @ConditionalOnBean(type = SERVICE_GROUPS + "PropertiesRestClientHttpServiceGroupConfigurer")
        HttpServiceBuilders concordatHttpServiceBuilders() {
            return new HttpServiceBuilders();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RestTemplateBuilder.class)
    @ConditionalOnBean(BranchPropagationInterceptor.class)
    static class RestTemplateBuilderConfiguration {

        /** An application's own builder bean replaces Boot's, and has none of the customizer beans. */
        @Bean
        @ConditionalOnMissingBean(name = "concordatRestTemplateBuilderBeans")
        static BeanPostProcessor concordatRestTemplateBuilderBeans(
                ObjectProvider<PropagatingRestClientCustomizer> customizer) {
            return new BeanReplacer(bean -> bean.getClass() == RestTemplateBuilder.class
                    ? customizer.getObject().addTo((RestTemplateBuilder) bean)
                    : bean);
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
        static InterfaceWrapper concordatSteadyConnectors() {
            return new InterfaceWrapper(ClientHttpConnectorBuilder.class, NonRedirectingConnectorBuilder.class);
        }
    }
}
