package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.adapter.springweb.NonRedirectingRequestFactory;
import dev.concordat.participant.internal.adapter.webflux.NonRedirectingConnector;
import dev.concordat.participant.internal.adapter.webflux.ReactiveRefusal;
import dev.concordat.participant.propagation.BranchPropagationFilter;
import dev.concordat.participant.propagation.FeignPropagation;
import dev.concordat.participant.propagation.HttpComponentsPropagation;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.verification.support.ClosedPort;
import feign.Capability;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.hc.client5.http.classic.ExecChainHandler;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.JdkClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.SimpleClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.autoconfigure.HttpClientAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.imperative.ImperativeHttpClientAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.reactive.ReactiveHttpClientAutoConfiguration;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.boot.http.client.reactive.JdkClientHttpConnectorBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Tests which HTTP clients propagate the transaction, depending on the class path. */
class ClientsAutoConfigurationTest {

    private static final AutoConfigurations STARTER = AutoConfigurations.of(
            ConcordatAutoConfiguration.class,
            ConcordatClientsAutoConfiguration.class,
            ClientBuildersAutoConfiguration.class,
            SteadyClientsAutoConfiguration.class,
            ReactiveWebAutoConfiguration.class,
            HttpClientAutoConfiguration.class,
            ImperativeHttpClientAutoConfiguration.class,
            ReactiveHttpClientAutoConfiguration.class);

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withPropertyValues(
                    "spring.application.name=travel",
                    "concordat.propagation.accept-unsigned=true",
                    "concordat.coordinator.urls=" + ClosedPort.URL)
            .withConfiguration(STARTER);

    @Test
    void everyAvailableClientPropagatesTheTransaction() {
        runner.run(context -> assertThat(context)
                .hasNotFailed()
                .hasSingleBean(OutgoingCalls.class)
                .hasSingleBean(BranchPropagationFilter.class)
                .hasSingleBean(FeignPropagation.class)
                .hasSingleBean(HttpComponentsPropagation.class)
                .doesNotHaveBean(ReactiveRefusal.class));
    }

    @Test
    void clientsFromBootsBuildersDoNotFollowRedirectsSilently() {
        runner.run(context -> {
            assertThat(context.getBean(ClientHttpRequestFactoryBuilder.class).build())
                    .isInstanceOf(NonRedirectingRequestFactory.class);
            assertThat(context.getBean(ClientHttpConnectorBuilder.class).build())
                    .isInstanceOf(NonRedirectingConnector.class);
        });
    }

    @Test
    void customizersApplyToEveryCreatedClient() {
        runner.run(context -> {
            List<Object> seen = new ArrayList<>();
            ClientHttpRequestFactoryBuilder<?> factories = context.getBean(ClientHttpRequestFactoryBuilder.class);
            assertThat(factory(factories, seen::add)).isInstanceOf(NonRedirectingRequestFactory.class);
            assertThat(seen).hasSize(2);
            seen.clear();
            ClientHttpConnectorBuilder<?> connectors = context.getBean(ClientHttpConnectorBuilder.class);
            assertThat(connector(connectors, seen::add)).isInstanceOf(NonRedirectingConnector.class);
            assertThat(seen).hasSize(2);
        });
    }

    private static <T extends ClientHttpRequestFactory> Object factory(
            ClientHttpRequestFactoryBuilder<T> builder, Consumer<Object> customizer) {
        return builder.withCustomizer(customizer::accept)
                .withCustomizers(List.of(customizer::accept))
                .build();
    }

    private static <T extends ClientHttpConnector> Object connector(
            ClientHttpConnectorBuilder<T> builder, Consumer<Object> customizer) {
        return builder.withCustomizer(customizer::accept)
                .withCustomizers(List.of(customizer::accept))
                .build();
    }

    @Test
    void noClientLibraryIsRequired() {
        runner.withClassLoader(
                        new FilteredClassLoader(WebClient.class, Mono.class, Capability.class, ExecChainHandler.class))
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(OutgoingCalls.class)
                        .doesNotHaveBean("branchPropagationFilter")
                        .doesNotHaveBean("concordatFeignPropagation")
                        .doesNotHaveBean("concordatHttpComponentsPropagation"));
    }

    @Test
    void reactiveServerReportsThatItDoesNotParticipate() {
        new ReactiveWebApplicationContextRunner()
                .withPropertyValues(
                        "spring.application.name=travel",
                        "concordat.propagation.accept-unsigned=true",
                        "concordat.coordinator.urls=" + ClosedPort.URL)
                .withConfiguration(STARTER)
                .run(context -> assertThat(context).hasSingleBean(ReactiveRefusal.class));
    }

    @Test
    void disabledStarterConfiguresNoClients() {
        runner.withPropertyValues("concordat.enabled=false").run(context -> {
            assertThat(context).doesNotHaveBean(BranchPropagationFilter.class).doesNotHaveBean(OutgoingCalls.class);
            assertThat(context.getBean(ClientHttpRequestFactoryBuilder.class).build())
                    .isNotInstanceOf(NonRedirectingRequestFactory.class);
        });
    }

    /** Spring knows the class of this bean only after the first parameter has created it. */
    record BuilderUser(ClientHttpRequestFactoryBuilder<?> byInterface, JdkClientHttpRequestFactoryBuilder byClass) {}

    @Test
    void springBootsOwnBuilderCanBeInjectedByClassOnceItExists() {
        runner.withPropertyValues("spring.http.clients.imperative.factory=jdk")
                .withBean(BuilderUser.class)
                .run(context -> {
                    BuilderUser user = context.getBean(BuilderUser.class);
                    assertThat(user.byInterface().build()).isInstanceOf(NonRedirectingRequestFactory.class);
                    assertThat(user.byClass().build()).isInstanceOf(JdkClientHttpRequestFactory.class);
                });
    }

    static class OwnBuilders {

        @Bean
        @Primary
        JdkClientHttpRequestFactoryBuilder factories() {
            return ClientHttpRequestFactoryBuilder.jdk();
        }

        @Bean
        SimpleClientHttpRequestFactoryBuilder simple() {
            return ClientHttpRequestFactoryBuilder.simple();
        }

        @Bean
        JdkClientHttpConnectorBuilder connectors() {
            return ClientHttpConnectorBuilder.jdk();
        }

        @Bean
        List<Object> built(
                JdkClientHttpRequestFactoryBuilder byClass,
                JdkClientHttpConnectorBuilder connectorsByClass,
                ClientHttpRequestFactoryBuilder<?> byInterface,
                @Qualifier("simple") ClientHttpRequestFactoryBuilder<?> qualified,
                ClientHttpConnectorBuilder<?> connectors) {
            return List.of(
                    byClass.build(),
                    connectorsByClass.build(),
                    byInterface.build(),
                    qualified.build(),
                    connectors.build());
        }
    }

    @Test
    void buildersCanBeInjectedByClassAndAreWrappedOtherwise() {
        runner.withUserConfiguration(OwnBuilders.class).run(context -> {
            assertThat((List<?>) context.getBean("built"))
                    .hasExactlyElementsOfTypes(
                            JdkClientHttpRequestFactory.class,
                            JdkClientHttpConnector.class,
                            NonRedirectingRequestFactory.class,
                            NonRedirectingRequestFactory.class,
                            NonRedirectingConnector.class);
            assertThat(context.getBeanProvider(ClientHttpConnectorBuilder.class)
                            .getObject()
                            .build())
                    .isInstanceOf(NonRedirectingConnector.class);
        });
    }
}
