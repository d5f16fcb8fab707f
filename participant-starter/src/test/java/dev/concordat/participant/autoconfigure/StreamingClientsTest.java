package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.boot.restclient.autoconfigure.RestClientAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.RestTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.InputStreamResource;
import org.springframework.http.HttpEntity;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/** Tests that the clients from Boot's builders do not buffer a body outside transactions, and still intercept every request. */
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

    @Test
    void bodyIsStreamedOutsideTransactions() {
        run(beans -> clients(beans).forEach(client -> {
            ByteArrayInputStream body = new ByteArrayInputStream(new byte[100]);

            client.accept(new InputStreamResource(body), new HttpHeaders());

            assertThat(body.available()).isEqualTo(100);
        }));
        assertThat(sent).hasSize(5).allMatch(SentRequest::isExecuted);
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
        return List.of(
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
                        RestTemplateAutoConfiguration.class))
                .run(test::accept);
    }
}
