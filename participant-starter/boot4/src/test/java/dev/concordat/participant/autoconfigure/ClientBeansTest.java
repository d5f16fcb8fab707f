package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.internal.adapter.springweb.NonRedirectingRequestFactory;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.propagation.BranchPropagationFilter;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.reactive.DeferringLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerBeanPostProcessorAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;

/** Tests that client beans propagate the transaction however they were created. */
@Tag("slow")
@SuppressWarnings("removal") // Applications still use RestTemplate.
class ClientBeansTest {

    private static final String SERVICE = "http://hotels/rooms";

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final URI instance =
            URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/rooms");
    private final List<String> branches = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withPropertyValues(
                    "spring.application.name=travel",
                    "concordat.propagation.accept-unsigned=true",
                    "concordat.coordinator.urls=" + instance.resolve("/"))
            .withConfiguration(AutoConfigurations.of(
                    ConcordatAutoConfiguration.class,
                    ConcordatClientsAutoConfiguration.class,
                    ClientBuildersAutoConfiguration.class));

    ClientBeansTest() throws IOException {
        server.createContext("/rooms", exchange -> {
            String header = exchange.getRequestHeaders().getFirst(TransactionHeader.NAME);
            branches.add(
                    header == null
                            ? "none"
                            : TransactionHeader.parse(header).branch().value());
            exchange.getResponseHeaders().set(BranchesHeader.NAME, "");
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void handMadeBeansEnlistEachCallOnce() {
        runner.withUserConfiguration(HandMade.class)
                .run(context -> inTransaction(context, beans -> {
                    beans.getBean("template", RestTemplate.class).getForEntity(instance, Void.class);
                    beans.getBean("reconfigured", RestTemplate.class).getForEntity(instance, Void.class);
                    beans.getBean(RestTemplateBuilder.class).build().getForEntity(instance, Void.class);
                    get(beans.getBean("client", RestClient.class), instance.toString());
                    get(beans.getBean("fromBuilder", RestClient.class), instance.toString());
                    get(beans.getBean(WebClient.class), instance.toString());
                    get(beans.getBean(WebClient.Builder.class).build(), instance.toString());
                }));

        assertThat(branches).containsExactly("1", "2", "3", "4", "5", "6", "7");
    }

    @Test
    void clientsThatLoseTheInterceptorEnlistEachCallOnce() {
        ClientHttpRequestFactory jdk = new JdkClientHttpRequestFactory();
        ClientHttpRequestFactory factory = new NonRedirectingRequestFactory(jdk, () -> jdk, false);
        ClientHttpRequestInterceptor own = (request, body, next) -> next.execute(request, body);

        runner.withUserConfiguration(HandMade.class)
                .run(context -> inTransaction(context, beans -> {
                    RestTemplateBuilder templates =
                            beans.getBean(RestTemplateBuilder.class).requestFactory(() -> factory);
                    templates.customizers(List.of()).build().getForEntity(instance, Void.class);
                    templates
                            .customizers(each -> each.setInterceptors(List.of(own)))
                            .build()
                            .getForEntity(instance, Void.class);
                    RestTemplate replaced = templates.build();
                    replaced.setInterceptors(List.of(own));
                    get(RestClient.create(replaced), instance.toString());
                    RestClient.Builder clients =
                            beans.getBean(RestClient.Builder.class).requestFactory(factory);
                    get(clients.build(), instance.toString());
                    get(clients.requestInterceptors(List::clear).build(), instance.toString());
                }));

        assertThat(branches).containsExactly("1", "2", "3", "4", "5");
    }

    @Test
    void beanThatHasTheInterceptorDoesNotGetASecondOne() {
        runner.withUserConfiguration(HandMade.class).run(context -> {
            assertThat(context.getBean("template", RestTemplate.class).getInterceptors())
                    .singleElement()
                    .isInstanceOf(BranchPropagationInterceptor.class);
            var unused = context.getBean("fromBuilder", RestClient.class)
                    .mutate()
                    .requestInterceptors(chain -> assertThat(chain).hasSize(1));
            var unusedToo = context.getBean(WebClient.class)
                    .mutate()
                    .filters(chain -> assertThat(chain)
                            .filteredOn(BranchPropagationFilter.class::isInstance)
                            .hasSize(1));
        });
    }

    @Test
    void mockBeansAreLeftUnchanged() {
        RestClient rest = mock();
        WebClient web = mock();

        runner.withBean(RestClient.class, () -> rest)
                .withBean(WebClient.class, () -> web)
                .run(context -> {
                    assertThat(context.getBean(RestClient.class)).isSameAs(rest);
                    assertThat(context.getBean(WebClient.class)).isSameAs(web);
                });
    }

    @Test
    void loadBalancedBeansAreClassifiedByServiceName() throws IOException {
        LoadBalancerClient balancer = mock();
        when(balancer.reconstructURI(any(), any())).thenReturn(instance);
        when(balancer.execute(anyString(), any()))
                .thenAnswer(call -> call.<LoadBalancerRequest<?>>getArgument(1)
                        .apply(new DefaultServiceInstance(
                                "one", "hotels", instance.getHost(), instance.getPort(), false)));
        LoadBalancedExchangeFilterFunction reactive = (request, next) ->
                next.exchange(ClientRequest.from(request).url(instance).build());

        runner.withPropertyValues("concordat.propagation.hosts=hotels", "spring.cloud.loadbalancer.retry.enabled=false")
                .withConfiguration(AutoConfigurations.of(
                        LoadBalancerAutoConfiguration.class, LoadBalancerBeanPostProcessorAutoConfiguration.class))
                .withBean(LoadBalancerClient.class, () -> balancer)
                .withBean(LoadBalancedExchangeFilterFunction.class, () -> reactive)
                .withUserConfiguration(Balanced.class)
                .run(context -> inTransaction(context, beans -> {
                    beans.getBean(RestTemplate.class).getForEntity(SERVICE, Void.class);
                    beans.getBean(RestTemplateBuilder.class).build().getForEntity(SERVICE, Void.class);
                    get(beans.getBean(RestClient.Builder.class).build(), SERVICE);
                    get(beans.getBean(WebClient.Builder.class).build(), SERVICE);
                }));

        assertThat(branches).containsExactly("1", "2", "3", "4");
    }

    private static void inTransaction(ApplicationContext context, Consumer<ApplicationContext> work) {
        BranchRegistry registry = BranchRegistry.ofInitiator(new ParticipantName("travel"), false);
        BranchScope.Binding binding = TestDefaults.scope(
                        TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
                        registry,
                        Duration.ofMinutes(5),
                        System::nanoTime)
                .bind();
        try {
            work.accept(context);
        } finally {
            binding.close();
        }
        registry.seal();
        assertThat(registry.rollbackCause()).isEmpty();
    }

    private static void get(RestClient client, String url) {
        client.get().uri(url).retrieve().toBodilessEntity();
    }

    private static void get(WebClient client, String url) {
        client.get().uri(url).retrieve().toBodilessEntity().block(Duration.ofMinutes(1));
    }

    @Configuration(proxyBeanMethods = false)
    static class HandMade {

        @Bean
        RestTemplate template() {
            return new RestTemplate();
        }

        @Bean
        RestTemplate reconfigured() {
            return new RestTemplate();
        }

        @Bean
        InitializingBean replacesInterceptors(@Qualifier("reconfigured") RestTemplate template) {
            return () -> template.setInterceptors(List.of((request, body, next) -> next.execute(request, body)));
        }

        @Bean
        RestTemplateBuilder templateBuilder() {
            return new RestTemplateBuilder();
        }

        @Bean
        RestClient client() {
            return RestClient.create();
        }

        @Bean
        RestClient.Builder clientBuilder() {
            return RestClient.builder();
        }

        @Bean
        RestClient fromBuilder(RestClient.Builder builder) {
            return builder.build();
        }

        @Bean
        WebClient webClient() {
            return WebClient.create();
        }

        @Bean
        WebClient.Builder webClientBuilder() {
            return WebClient.builder();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Balanced {

        @Bean
        static DeferringLoadBalancerExchangeFilterFunction<LoadBalancedExchangeFilterFunction> deferring(
                ObjectProvider<LoadBalancedExchangeFilterFunction> balancer) {
            return new DeferringLoadBalancerExchangeFilterFunction<>(balancer);
        }

        @Bean
        @LoadBalanced
        RestTemplate template() {
            return new RestTemplate();
        }

        @Bean
        @LoadBalanced
        RestTemplateBuilder templateBuilder() {
            return new RestTemplateBuilder();
        }

        @Bean
        @LoadBalanced
        RestClient.Builder clientBuilder() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder webClientBuilder() {
            return WebClient.builder();
        }
    }
}
