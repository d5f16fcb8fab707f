package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.http.client.autoconfigure.HttpClientAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.imperative.ImperativeHttpClientAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.reactive.ReactiveHttpClientAutoConfiguration;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.boot.restclient.autoconfigure.RestClientAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.RestTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.webclient.autoconfigure.WebClientAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Tests the clients from Spring Boot's builders whose interceptors or filters the application has replaced. */
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("removal") // Applications still use RestTemplate.
class RemovedInterceptorsTest {

    private static final String STILL_PARTICIPATES = "but its calls still participate";
    private static final ClientHttpRequestInterceptor TOKEN = (request, body, next) -> next.execute(request, body);

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String listed = "http://127.0.0.1:" + server.getAddress().getPort() + "/listed";
    private final String unlisted = listed.replace("/listed", "/unlisted");
    private final String excluded = listed.replace("/listed", "/excluded");

    /** The name of the starter's header in each request, or "none". */
    private final List<String> received = new CopyOnWriteArrayList<>();

    RemovedInterceptorsTest() throws IOException {
        server.createContext("/", this::respond);
        server.start();
    }

    /** The last segment of the path names the response. */
    private void respond(HttpExchange exchange) throws IOException {
        received.add(Stream.of(TransactionHeader.NAME, ReadOnlyHeader.NAME)
                .filter(exchange.getRequestHeaders()::containsKey)
                .findFirst()
                .orElse("none"));
        String kind = exchange.getRequestURI().getPath().replaceAll(".*/", "");
        if (kind.equals("participant")) {
            String call = TransactionHeader.parse(exchange.getRequestHeaders().getFirst(TransactionHeader.NAME))
                    .branch()
                    .value();
            exchange.getResponseHeaders()
                    .set(BranchesHeader.NAME, "\"" + call + "\";participant=\"hotel\";vote=prepared");
        } else if (kind.equals("stripped")) {
            exchange.getResponseHeaders().set("Vary", TransactionHeader.NAME);
        }
        exchange.sendResponseHeaders(204, -1);
        exchange.close();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void abortsIfAParticipantsVotesAreMissing() {
        run(beans -> {
            RestTemplate client = withToken(beans);

            assertThat(abortOf(() -> post(client, listed + "/stripped"))).contains("no-participant");
            assertThat(abortOf(() -> post(client, listed + "/participant"))).isEmpty();
            assertThat(abortOf(() -> post(client, listed))).contains("no-participant");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void abortsAtAListedServerWithoutTheStarter(boolean replaced) {
        run(beans -> {
            RestTemplate client = replaced
                    ? withToken(beans)
                    : beans.getBean(RestTemplateBuilder.class).build();

            assertThat(abortOf(() -> post(client, listed))).contains("no-participant");
        });
    }

    @Test
    void unlistedHostGetsTheMarker() {
        run(beans -> assertThat(abortOf(() -> restoredClients(beans).forEach(client -> client.accept(unlisted))))
                .isEmpty());

        assertThat(received).hasSize(3).containsOnly(ReadOnlyHeader.NAME);
    }

    @Test
    void consistentReadRejectsAnUnlistedHost() {
        run(beans -> {
            try (BranchScope.Binding read = BranchScope.ofSnapshot(mock(SnapshotHeader.class), System::nanoTime)
                    .bind()) {
                assertThatThrownBy(() -> post(withToken(beans), unlisted))
                        .hasMessageContaining("would not receive the snapshot");
            }
        });
    }

    @Test
    void restoredClientWarnsOnceThatItParticipates(CapturedOutput output) {
        run(beans -> assertThat(abortOf(() -> restoredClients(beans).forEach(client -> {
                    client.accept(listed + "/participant");
                    client.accept(listed + "/participant");
                })))
                .isEmpty());

        assertThat(received).hasSize(6).containsOnly(TransactionHeader.NAME);
        assertThat(count(output, STILL_PARTICIPATES)).isEqualTo(3);
    }

    @Test
    void clientThatCannotBeRestoredIsRejectedInATransaction() {
        run(beans -> {
            RestTemplateBuilder templates =
                    beans.getBean(RestTemplateBuilder.class).requestFactory(() -> new SimpleClientHttpRequestFactory());
            RestTemplate cleared = templates.build();
            cleared.setInterceptors(List.of());
            List<Consumer<String>> callers = List.of(
                    caller(cleared),
                    caller(templates.customizers(List.of()).build()),
                    caller(beans.getBean(WebClient.Builder.class)
                            .filters(List::clear)
                            .build()),
                    caller(beans.getBean(WebClient.class)));

            for (Consumer<String> client : callers) {
                client.accept(listed);
                assertThat(abortOf(() -> client.accept(excluded))).isEmpty();

                assertThat(abortOf(() -> assertThatThrownBy(() -> client.accept(listed))
                                .isInstanceOf(BranchRefusedException.class)
                                .hasMessageContainingAll("was removed", "excluded-hosts")))
                        .isPresent();
            }
        });

        assertThat(received).hasSize(8).containsOnly("none");
    }

    @Test
    void clearedRestClientParticipatesWithItsOwnRequestFactory() {
        run(beans -> {
            RestClient.Builder clients = beans.getBean(RestClient.Builder.class)
                    .requestFactory(new SimpleClientHttpRequestFactory())
                    .requestInterceptors(List::clear);

            assertThat(abortOf(() -> Stream.of(clients, clients.clone().requestInterceptor(TOKEN))
                            .forEach(builder -> caller(builder.build()).accept(listed + "/participant"))))
                    .isEmpty();
        });

        assertThat(received).hasSize(2).containsOnly(TransactionHeader.NAME);
    }

    @Test
    @Tag("slow")
    void intactClientsDoNotWarn(CapturedOutput output) {
        run(beans -> {
            RestClient.Builder clients =
                    beans.getBean(RestClient.Builder.class).requestFactory(new SimpleClientHttpRequestFactory());
            ClientHttpRequestInterceptor cache =
                    (request, body, next) -> new MockClientHttpResponse(new byte[0], HttpStatus.OK);
            List<Consumer<String>> callers = List.of(
                    caller(clients.build()),
                    caller(clients.clone()
                            .requestInterceptors(chain -> chain.add(0, cache))
                            .build()),
                    caller(beans.getBean(RestTemplateBuilder.class).build()),
                    caller(beans.getBean(WebClient.Builder.class).build()));

            assertThat(abortOf(() -> callers.forEach(client -> client.accept(listed + "/participant"))))
                    .isEmpty();
        });

        assertThat(output).doesNotContain(STILL_PARTICIPATES);
    }

    private void run(Consumer<ApplicationContext> test) {
        new ApplicationContextRunner()
                .withPropertyValues(
                        "spring.application.name=travel",
                        "concordat.propagation.accept-unsigned=true",
                        "concordat.coordinator.urls=" + ClosedPort.URL,
                        "concordat.propagation.hosts=" + listed,
                        "concordat.propagation.excluded-hosts=" + excluded)
                .withConfiguration(AutoConfigurations.of(
                        ConcordatAutoConfiguration.class,
                        ConcordatClientsAutoConfiguration.class,
                        ClientBuildersAutoConfiguration.class,
                        SteadyClientsAutoConfiguration.class,
                        HttpClientAutoConfiguration.class,
                        ImperativeHttpClientAutoConfiguration.class,
                        ReactiveHttpClientAutoConfiguration.class,
                        RestClientAutoConfiguration.class,
                        RestTemplateAutoConfiguration.class,
                        WebClientAutoConfiguration.class))
                .withUserConfiguration(ClearedBean.class)
                .run(test::accept);
    }

    /** Runs the work in a transaction, and returns the reason for which it must abort. */
    private static Optional<String> abortOf(Runnable work) {
        BranchRegistry registry = BranchRegistry.ofInitiator(new ParticipantName("travel"), false);
        TransactionId id = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);
        try (BranchScope.Binding binding = TestDefaults.scope(id, registry, Duration.ofMinutes(5), System::nanoTime)
                .bind()) {
            work.run();
        }
        registry.seal();
        return registry.rollbackCause().map(AbortCause::reason);
    }

    private static List<Consumer<String>> restoredClients(ApplicationContext beans) {
        RestTemplate cleared = beans.getBean(RestTemplateBuilder.class).build();
        cleared.setInterceptors(List.of());
        return List.of(
                caller(withToken(beans)),
                caller(cleared),
                caller(beans.getBean(RestClient.Builder.class)
                        .requestInterceptors(List::clear)
                        .build()));
    }

    private static RestTemplate withToken(ApplicationContext beans) {
        RestTemplate template = beans.getBean(RestTemplateBuilder.class).build();
        template.setInterceptors(List.of(TOKEN));
        return template;
    }

    private static void post(RestTemplate client, String url) {
        client.postForEntity(url, null, Void.class);
    }

    private static Consumer<String> caller(RestTemplate client) {
        return url -> post(client, url);
    }

    private static Consumer<String> caller(RestClient client) {
        return url -> client.post().uri(url).retrieve().toBodilessEntity();
    }

    private static Consumer<String> caller(WebClient client) {
        return url -> client.post().uri(url).retrieve().toBodilessEntity().block(Duration.ofMinutes(1));
    }

    private static long count(CapturedOutput output, String text) {
        return output.getAll().lines().filter(line -> line.contains(text)).count();
    }

    static class ClearedBean {

        @Bean
        WebClient webClient(WebClient.Builder builder) {
            return builder.filters(List::clear).build();
        }
    }
}
