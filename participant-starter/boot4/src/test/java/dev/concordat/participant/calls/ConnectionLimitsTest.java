package dev.concordat.participant.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.internal.spring.boot.NonRedirectingConnectorBuilder;
import dev.concordat.participant.internal.spring.boot.NonRedirectingFactoryBuilder;
import dev.concordat.participant.internal.support.Closing;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.propagation.BranchPropagationFilter;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.participant.propagation.HttpComponentsPropagation;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagationHosts;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.net.CookieManager;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.hc.core5.http.ConnectionRequestTimeoutException;
import org.apache.hc.core5.util.Timeout;
import org.eclipse.jetty.util.component.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpComponentsClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionProvider;

/** Tests how many calls the clients from Spring Boot's builders send concurrently, inside and outside of transactions. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
@SuppressWarnings("removal") // Applications still use RestTemplate.
class ConnectionLimitsTest {

    /** More than the default limits of Apache's and Jetty's clients. */
    private static final int MANY = 70;

    private static final String WARNING = "did not get past other calls";

    /** Fails a call that finds no free connection. */
    private static final HttpComponentsClientHttpRequestFactoryBuilder IMPATIENT =
            ClientHttpRequestFactoryBuilder.httpComponents()
                    .withDefaultRequestConfigCustomizer(
                            config -> config.setConnectionRequestTimeout(Timeout.ofMilliseconds(600)));

    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 2 * MANY);
    private final String url = "http://127.0.0.1:" + server.getAddress().getPort();
    private final OutgoingCalls calls = new OutgoingCalls(new PropagationHosts(List.of("127.0.0.1"), List.of()));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Semaphore row = new Semaphore(0);
    private final List<String> cookies = new CopyOnWriteArrayList<>();
    private final List<String> upgrades = new CopyOnWriteArrayList<>();
    private final List<Object> clients = new ArrayList<>();

    ConnectionLimitsTest() throws IOException {
        server.createContext("/", this::respond);
        server.setExecutor(threads);
        server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        if (path.equals("/wait")) {
            row.acquireUninterruptibly();
        } else if (path.equals("/login")) {
            exchange.getResponseHeaders().set("Set-Cookie", "session=1; Path=/");
        }
        cookies.add(String.valueOf(exchange.getRequestHeaders().getFirst("Cookie")));
        upgrades.add(String.valueOf(exchange.getRequestHeaders().getFirst("Upgrade")));
        exchange.getResponseHeaders().set(BranchesHeader.NAME, "");
        exchange.sendResponseHeaders(204, -1);
        exchange.close();
    }

    @AfterEach
    void stop() throws InterruptedException {
        row.release(MANY);
        threads.shutdown();
        assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        clients.forEach(Closing::close);
        server.stop(0);
    }

    static Stream<Arguments> builders() {
        return Stream.of(
                        ClientHttpRequestFactoryBuilder.httpComponents(),
                        ClientHttpRequestFactoryBuilder.jetty(),
                        ClientHttpRequestFactoryBuilder.jdk()
                                .withHttpClientCustomizer(client -> client.cookieHandler(new CookieManager())),
                        ClientHttpConnectorBuilder.httpComponents(),
                        ClientHttpConnectorBuilder.jetty(),
                        ClientHttpConnectorBuilder.jdk()
                                .withHttpClientCustomizer(client -> client.cookieHandler(new CookieManager())))
                .flatMap(builder -> Stream.of(HttpRedirects.FOLLOW, HttpRedirects.DONT_FOLLOW)
                        .map(redirects -> Arguments.of(builder, redirects)));
    }

    @ParameterizedTest
    @MethodSource("builders")
    void transactionsGetAConnectionEachAndShareTheCookies(Object builder, HttpRedirects redirects) {
        Consumer<String> client = build(builder, redirects);

        client.accept("/login");
        inTransaction(() -> client.accept("/read"));
        occupy(MANY, () -> inTransaction(() -> client.accept("/wait")));

        assertThat(cookies).containsExactly("null", "session=1");
    }

    @Test
    @SuppressWarnings("UnnecessaryMethodReference") // It hides the type of the builder.
    void jdkClientKeepsHttp2OnlyBehindAMethodReference() {
        var jdk = ClientHttpRequestFactoryBuilder.jdk()
                .withHttpClientCustomizer(client -> client.version(Version.HTTP_2));
        ClientHttpRequestFactoryBuilder<?> reference = jdk::build;

        inTransaction(() -> {
            build(jdk, HttpRedirects.FOLLOW).accept("/read");
            build(reference, HttpRedirects.FOLLOW).accept("/read");
        });

        assertThat(upgrades).containsExactly("null", "h2c");
    }

    static Stream<Object> startingBuilders() {
        Consumer<org.eclipse.jetty.client.HttpClient> start = client -> LifeCycle.start(client);
        return Stream.of(
                ClientHttpRequestFactoryBuilder.jetty().withHttpClientCustomizer(start),
                ClientHttpConnectorBuilder.jetty().withHttpClientCustomizer(start));
    }

    @ParameterizedTest
    @MethodSource("startingBuilders")
    void jettyClientThatACustomizerStartsServesTransactions(Object builder) {
        Consumer<String> following = build(builder, HttpRedirects.FOLLOW);
        Consumer<String> notFollowing = build(builder, HttpRedirects.DONT_FOLLOW);

        notFollowing.accept("/login");
        inTransaction(() -> {
            notFollowing.accept("/read");
            following.accept("/login");
            following.accept("/read");
        });

        assertThat(cookies).containsExactly("null", "session=1", "null", "session=1");
    }

    @ParameterizedTest
    @EnumSource(names = {"FOLLOW", "DONT_FOLLOW"})
    void callsOutsideTransactionsKeepTheDefaultLimit(HttpRedirects redirects) {
        Consumer<String> client = build(IMPATIENT, redirects);

        occupy(5, GlobalTransactionContext.outside(() -> client.accept("/wait")));

        assertThatThrownBy(() -> client.accept("/read")).hasCauseInstanceOf(ConnectionRequestTimeoutException.class);
        inTransaction(() -> client.accept("/read"));
    }

    @Test
    void chosenLimitStaysAndCausesOneWarningWhenItBlocksATransaction(CapturedOutput output) {
        Consumer<String> client = build(
                IMPATIENT.withConnectionManagerCustomizer(pool -> pool.setMaxConnPerRoute(6)), HttpRedirects.FOLLOW);

        assertBlockedBy(6, client);

        assertThat(output.getAll()).containsOnlyOnce(WARNING).contains("setMaxConnPerRoute(1000)", "callsAhead=6");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RestClient", "WebClient", "Apache"})
    void applicationsOwnClientCausesOneWarningWhenItBlocksATransaction(String kind, CapturedOutput output) {
        assertBlockedBy(
                5,
                switch (kind) {
                    case "RestClient" -> restClient(IMPATIENT.build());
                    case "WebClient" ->
                        webClient(ClientHttpConnectorBuilder.reactor()
                                .withHttpClientFactory(() -> HttpClient.create(ConnectionProvider.builder("five")
                                        .maxConnections(5)
                                        .pendingAcquireTimeout(Duration.ofMillis(600))
                                        .build()))
                                .build());
                    default -> apacheClient();
                });

        await().untilAsserted(() -> assertThat(output.getAll()).containsOnlyOnce(WARNING));
    }

    private Consumer<String> apacheClient() {
        ClientHttpRequestFactory factory = IMPATIENT
                .withHttpClientCustomizer(new HttpComponentsPropagation(calls)::addTo)
                .build();
        clients.add(factory);
        return path -> new RestTemplate(factory).postForLocation(url + path, null);
    }

    private void assertBlockedBy(int limit, Consumer<String> client) {
        inTransaction(() -> {
            client.accept("/read");
            occupy(limit, () -> inTransaction(() -> client.accept("/wait")));
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> client.accept("/read")).hasStackTraceContaining("Timeout");
            }
        });
    }

    /** Starts calls, and returns when all of them wait in the server. */
    private void occupy(int count, Runnable call) {
        for (int i = 0; i < count; i++) {
            threads.execute(call);
        }
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> row.getQueueLength() == count);
    }

    private Consumer<String> build(Object builder, HttpRedirects redirects) {
        HttpClientSettings settings = HttpClientSettings.defaults().withRedirects(redirects);
        if (builder instanceof ClientHttpRequestFactoryBuilder<?> factories) {
            return restClient(new NonRedirectingFactoryBuilder(factories).build(settings));
        }
        return webClient(new NonRedirectingConnectorBuilder((ClientHttpConnectorBuilder<?>) builder).build(settings));
    }

    private Consumer<String> webClient(ClientHttpConnector connector) {
        clients.add(connector);
        WebClient client = WebClient.builder()
                .clientConnector(connector)
                .apply(new BranchPropagationFilter(calls)::customize)
                .build();
        return path ->
                client.post().uri(url + path).retrieve().toBodilessEntity().block();
    }

    private Consumer<String> restClient(ClientHttpRequestFactory factory) {
        clients.add(factory);
        RestClient client = RestClient.builder()
                .requestFactory(factory)
                .requestInterceptor(new BranchPropagationInterceptor(calls))
                .build();
        return path -> client.post().uri(url + path).retrieve().toBodilessEntity();
    }

    private static void inTransaction(Runnable work) {
        BranchRegistry registry = BranchRegistry.ofInitiator(new ParticipantName("shop"), false);
        TransactionId id = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);
        try (BranchScope.Binding binding = TestDefaults.scope(id, registry, Duration.ofMinutes(5), System::nanoTime)
                .bind()) {
            work.run();
        }
    }
}
