package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.verify;
import static org.springframework.test.web.client.match.MockRestRequestMatchers.headerDoesNotExist;
import static org.springframework.test.web.client.response.MockRestResponseCreators.withSuccess;

import dev.concordat.participant.internal.adapter.springweb.RestClients;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.http.client.autoconfigure.imperative.ImperativeHttpClientAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.service.HttpServiceClientPropertiesAutoConfiguration;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.boot.restclient.autoconfigure.RestClientAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.RestTemplateAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.service.HttpServiceClientAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.io.InputStreamResource;
import org.springframework.http.HttpEntity;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpRequest;
import org.springframework.http.HttpStatus;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.test.web.client.MockRestServiceServer;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.registry.HttpServiceProxyRegistry;
import org.springframework.web.service.registry.ImportHttpServices;

/** Tests that clients do not buffer a body outside transactions, and still intercept every request. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
class StreamingClientsTest {

    private static final URI ADDRESS = URI.create("http://stock.invalid/upload");
    private static final TransactionId ID = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);

    private final List<SentRequest> sent = new ArrayList<>();
    private final ClientHttpRequestFactory factory = (uri, method) -> {
        sent.add(new SentRequest(uri, method));
        return sent.get(sent.size() - 1);
    };

    /** It never writes its body, so only a client that buffers reads the stream. */
    private static final class SentRequest extends MockClientHttpRequest implements StreamingHttpOutputMessage {

        SentRequest(URI uri, HttpMethod method) {
            super(method, uri);
            MockClientHttpResponse response = new MockClientHttpResponse(new byte[0], HttpStatus.OK);
            response.getHeaders().set(BranchesHeader.NAME, "");
            setResponse(response);
        }

        @Override
        public void setBody(Body body) {}
    }

    private interface Upload extends BiConsumer<InputStreamResource, HttpHeaders> {}

    interface Files {
        @PostExchange
        void post(URI address, @RequestBody InputStreamResource body, @RequestHeader Map<String, String> headers);
    }

    @ImportHttpServices(group = "files", types = Files.class)
    @ImportHttpServices(group = "own", types = Files.class)
    static class ServiceGroups {}

    static class OwnBuilder implements RestClientHttpServiceGroupConfigurer {

        @Override
        public void configureGroups(Groups<RestClient.Builder> groups) {
            groups.filterByName("own")
                    .forEachClient(group -> RestClient.builder().defaultHeader("builder", "own"));
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }
    }

    @Test
    void groupKeepsTheBuilderThatTheApplicationSupplies() {
        run(beans -> beans.getBean(HttpServiceProxyRegistry.class)
                .getClient("own", Files.class)
                .post(ADDRESS, emptyBody(), Map.of()));

        assertThat(sent.get(0).getHeaders().getFirst("builder")).isEqualTo("own");
    }

    @Test
    void templateBeanEnlistsEachCallOnceAfterAnyChange() {
        ClientHttpRequestInterceptor own = (request, body, next) -> next.execute(request, body);
        List<BiConsumer<RestTemplate, RestTemplate>> changes = List.of(
                (bean, original) -> bean.getInterceptors().add(own),
                (bean, original) -> bean.setInterceptors(List.of(own)),
                (bean, original) -> bean.setBufferingPredicate((uri, method) -> true),
                (bean, original) -> bean.setRequestFactory(new BufferingClientHttpRequestFactory(factory)),
                (bean, original) -> original.getInterceptors().add(own),
                (bean, original) -> {
                    original.setRequestFactory(factory);
                    bean.delete(ADDRESS);
                });
        run(beans -> changes.forEach(change -> {
            RestTemplate original = new RestTemplate(factory);
            RestTemplate bean =
                    (RestTemplate) beans.getAutowireCapableBeanFactory().initializeBean(original, "template");
            change.accept(bean, original);
            sent.clear();

            inTransaction(() -> {
                bean.delete(ADDRESS);
                bean.delete(ADDRESS);
            });

            assertThat(sent).map(StreamingClientsTest::branchOf).containsExactly("1", "2");
        }));
    }

    @Test
    void templateBeanWorksWithAMockServerAndAsTheBasisOfARestClient() {
        run(beans -> {
            RestTemplate bean = beans.getBean(RestTemplate.class);
            MockRestServiceServer server = MockRestServiceServer.createServer(bean);
            server.expect(headerDoesNotExist(TransactionHeader.NAME)).andRespond(withSuccess());
            for (String branch : List.of("1", "2")) {
                server.expect(request -> assertThat(branchOf(request)).isEqualTo(branch))
                        .andRespond(withSuccess().header(BranchesHeader.NAME, ""));
            }

            bean.delete(ADDRESS);
            inTransaction(() -> {
                bean.delete(ADDRESS);
                RestClient.create(bean).delete().uri(ADDRESS).retrieve().toBodilessEntity();
            });

            server.verify();
        });
    }

    private static void inTransaction(Runnable work) {
        BranchRegistry registry = BranchRegistry.ofInitiator(new ParticipantName("travel"), false);
        try (BranchScope.Binding binding = TestDefaults.scope(ID, registry, Duration.ofMinutes(5), System::nanoTime)
                .bind()) {
            work.run();
        }
        registry.seal();
        assertThat(registry.rollbackCause()).isEmpty();
    }

    private static String branchOf(HttpRequest request) {
        return TransactionHeader.parse(String.valueOf(request.getHeaders().getFirst(TransactionHeader.NAME)))
                .branch()
                .value();
    }

    @Test
    void templateBeanCanBeASpy() {
        run(beans -> {
            RestTemplate bean = (RestTemplate)
                    beans.getAutowireCapableBeanFactory().initializeBean(spy(new RestTemplate(factory)), "spy");
            doReturn("stubbed").when(bean).getForObject(ADDRESS, String.class);

            assertThat(bean.getForObject(ADDRESS, String.class)).isEqualTo("stubbed");
            verify(bean).getForObject(ADDRESS, String.class);
        });
    }

    @Test
    void bodyIsStreamedOutsideTransactions() {
        run(beans -> clients(beans).forEach(client -> {
            ByteArrayInputStream body = new ByteArrayInputStream(new byte[100]);

            client.accept(new InputStreamResource(body), new HttpHeaders());

            assertThat(body.available()).isEqualTo(100);
        }));
        assertThat(sent).hasSize(7).allMatch(SentRequest::isExecuted);
    }

    @Test
    void sameClientEnlistsItsCallInATransactionAndRemovesACopyOfTheHeaderOutside() {
        run(beans -> clients(beans).forEach(client -> {
            BranchRegistry registry = BranchRegistry.ofInitiator(new ParticipantName("travel"), false);
            try (BranchScope.Binding binding = TestDefaults.scope(ID, registry, Duration.ofMinutes(5), System::nanoTime)
                    .bind()) {
                client.accept(emptyBody(), new HttpHeaders());
            }
            HttpHeaders copied = new HttpHeaders();
            copied.set(TransactionHeader.NAME, sent.remove(0).getHeaders().getFirst(TransactionHeader.NAME));
            assertThat(copied.getFirst(TransactionHeader.NAME)).contains(ID.value(), "branch=\"1\"");

            client.accept(emptyBody(), copied);

            assertThat(sent.remove(0).getHeaders().getFirst(TransactionHeader.NAME))
                    .isNull();
        }));
    }

    @Test
    void interceptorsOfTheApplicationStillRun() {
        List<Integer> lengths = new ArrayList<>();
        ClientHttpRequestInterceptor own = (request, body, next) -> {
            lengths.add(body.length);
            return next.execute(request, body);
        };
        run(beans -> List.of(
                        upload(beans.getBean(RestClient.Builder.class)
                                .requestFactory(factory)
                                .apply(builder -> builder.requestInterceptor(own))
                                .build()),
                        upload(beans.getBean(RestTemplateBuilder.class)
                                .requestFactory(() -> factory)
                                .additionalInterceptors(own)
                                .build()))
                .forEach(client -> client.accept(
                        new InputStreamResource(new ByteArrayInputStream(new byte[3])), new HttpHeaders())));

        assertThat(lengths).containsExactly(3, 3);
    }

    private static InputStreamResource emptyBody() {
        return new InputStreamResource(new ByteArrayInputStream(new byte[0]));
    }

    private List<Upload> clients(ApplicationContext beans) {
        RestClient built =
                beans.getBean(RestClient.Builder.class).requestFactory(factory).build();
        RestTemplate template =
                beans.getBean(RestTemplateBuilder.class).defaultHeader("a", "b").build();
        template.setRequestFactory(factory);
        RestTemplate bean = beans.getBean(RestTemplate.class);
        bean.setRequestFactory(factory);
        // As the startup report does.
        assertThat(RestClients.interceptorsOf(bean)).hasSize(1);
        return List.of(
                upload(bean),
                upload(beans.getBean(HttpServiceProxyRegistry.class).getClient("files", Files.class)),
                upload(built),
                upload(built.mutate().clone().defaultHeader("a", "b").build()),
                upload((RestClient) beans.getAutowireCapableBeanFactory().initializeBean(built, "client")),
                upload(beans.getBean(RestClient.Builder.class)
                        .apply(builder -> builder.requestFactory(factory))
                        .build()),
                upload(template));
    }

    private static Upload upload(RestClient client) {
        return (body, headers) -> client.post()
                .uri(ADDRESS)
                .headers(own -> own.addAll(headers))
                .body(body)
                .retrieve()
                .toBodilessEntity();
    }

    private static Upload upload(Files files) {
        return (body, headers) -> files.post(ADDRESS, body, headers.toSingleValueMap());
    }

    private static Upload upload(RestTemplate template) {
        return (body, headers) -> template.postForEntity(ADDRESS, new HttpEntity<>(body, headers), Void.class);
    }

    private void run(Consumer<ApplicationContext> test) {
        new ApplicationContextRunner()
                .withPropertyValues(
                        "spring.application.name=travel",
                        "concordat.propagation.accept-unsigned=true",
                        "concordat.coordinator.urls=" + ClosedPort.URL,
                        "concordat.propagation.hosts=" + ADDRESS.getHost())
                .withConfiguration(AutoConfigurations.of(
                        ConcordatAutoConfiguration.class,
                        ConcordatClientsAutoConfiguration.class,
                        ClientBuildersAutoConfiguration.class,
                        RestClientAutoConfiguration.class,
                        RestTemplateAutoConfiguration.class,
                        HttpServiceClientPropertiesAutoConfiguration.class,
                        ImperativeHttpClientAutoConfiguration.class,
                        HttpServiceClientAutoConfiguration.class))
                .withUserConfiguration(ServiceGroups.class)
                .withBean(RestTemplate.class, RestTemplate::new)
                .withBean(
                        "factories",
                        RestClientHttpServiceGroupConfigurer.class,
                        () -> groups -> groups.forEachClient((group, builder) -> builder.requestFactory(factory)))
                .withBean(OwnBuilder.class)
                .run(test::accept);
    }
}
