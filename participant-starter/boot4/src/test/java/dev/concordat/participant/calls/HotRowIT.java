package dev.concordat.participant.calls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.internal.spring.boot.NonRedirectingConnectorBuilder;
import dev.concordat.participant.internal.spring.boot.NonRedirectingFactoryBuilder;
import dev.concordat.participant.internal.support.Closing;
import dev.concordat.participant.testapp.NotesApplication;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.VotingRounds;
import dev.concordat.verification.support.PostgresServer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.context.annotation.Import;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.registry.ImportHttpServices;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs 32 transactions that update one row in another service and then call it again, with each client that the starter builds. A
 * call that waits for the row keeps its connection, and the row's holder needs another. Any timeout fails a transaction.
 */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("removal") // Applications still use RestTemplate.
class HotRowIT {

    private static final int TRANSACTIONS = 32;
    private static final String POOL = "spring.datasource.hikari.maximum-pool-size=20";

    private final StubCoordinator coordinator = new StubCoordinator();
    private RunningNotes stock;
    private RunningNotes shop;

    @BeforeAll
    void start() {
        // Over HTTP/2, which the JDK's client prefers, Tomcat executes 20 requests of a connection concurrently.
        stock = start("stock", "server.http2.enabled=true");
        shop = start("shop", "spring.http.serviceclient.stock.base-url=" + stock.url(""));
        stock.execute("create table stock as select 0 as sold");
        Map<String, RunningNotes> services = Map.of("stock", stock, "shop", shop);
        coordinator.respondWith(request -> {
            StubCoordinator.Response response = new VotingRounds(services).apply(request);
            if (request.path().endsWith("/commit") && response.status() == 200) {
                String transaction = request.path().split("/", -1)[3];
                JsonMapper.shared()
                        .readTree(request.body())
                        .path("branches")
                        .forEach(branch -> Objects.requireNonNull(
                                        services.get(branch.path("participant").asString()))
                                .client()
                                .order(
                                        "commit",
                                        transaction,
                                        branch.path("branch").asString()));
            }
            return response;
        });
    }

    private RunningNotes start(String name, String property) {
        return RunningNotes.start(
                Application.class,
                PostgresServer.shared().createDatabase(),
                name,
                coordinator,
                POOL,
                "concordat.coordinator.decision-budget=1m",
                property);
    }

    @AfterAll
    void stop() {
        shop.close();
        stock.close();
        coordinator.close();
    }

    static Stream<ClientHttpRequestFactoryBuilder<?>> factories() {
        return Stream.of(
                ClientHttpRequestFactoryBuilder.httpComponents(),
                ClientHttpRequestFactoryBuilder.jetty(),
                ClientHttpRequestFactoryBuilder.reactor(),
                ClientHttpRequestFactoryBuilder.jdk(),
                ClientHttpRequestFactoryBuilder.simple());
    }

    static Stream<ClientHttpConnectorBuilder<?>> connectors() {
        return Stream.of(
                ClientHttpConnectorBuilder.httpComponents(),
                ClientHttpConnectorBuilder.jetty(),
                ClientHttpConnectorBuilder.reactor(),
                ClientHttpConnectorBuilder.jdk());
    }

    @ParameterizedTest
    @MethodSource("factories")
    void allCommitThroughRestClient(ClientHttpRequestFactoryBuilder<?> library) throws Exception {
        ClientHttpRequestFactory factory = new NonRedirectingFactoryBuilder(library).build();
        RestClient client =
                shop.bean(RestClient.Builder.class).requestFactory(factory).build();
        try {
            assertAllCommit(
                    () -> client.post().uri(stock.url("/sell")).retrieve().toBodilessEntity());
        } finally {
            Closing.close(factory);
        }
    }

    @ParameterizedTest
    @MethodSource("connectors")
    void allCommitThroughWebClient(ClientHttpConnectorBuilder<?> library) throws Exception {
        ClientHttpConnector connector = new NonRedirectingConnectorBuilder(library).build();
        WebClient client =
                shop.bean(WebClient.Builder.class).clientConnector(connector).build();
        try {
            assertAllCommit(() -> client.post()
                    .uri(stock.url("/sell"))
                    .retrieve()
                    .toBodilessEntity()
                    .block());
        } finally {
            Closing.close(connector);
        }
    }

    /** Spring Boot chooses Apache HttpClient, because it is on the class path. */
    @Test
    void allCommitThroughRestTemplateBean() throws Exception {
        assertAllCommit(() -> shop.bean(RestTemplate.class).postForEntity(stock.url("/sell"), null, Void.class));
    }

    @Test
    void allCommitThroughHttpInterface() throws Exception {
        assertAllCommit(shop.bean(StockClient.class)::sell);
    }

    private void assertAllCommit(Runnable sell) throws Exception {
        Orders orders = shop.bean(Orders.class);
        stock.execute("update stock set sold = 0");
        // A client that has learned that the server supports HTTP/2 keeps one connection.
        orders.place(sell);

        CountDownLatch begun = new CountDownLatch(TRANSACTIONS);
        runConcurrently(() -> orders.place(() -> {
            begun.countDown();
            sell.run();
            await(begun);
            sell.run();
        }));
        // The shop's pool admits ten of these at a time.
        runConcurrently(() -> orders.placeAndRecord(() -> List.of(sell, sell).forEach(Runnable::run)));

        assertThat(stock.query("select sold from stock")).containsExactly(String.valueOf(1 + 4 * TRANSACTIONS));
    }

    private static void runConcurrently(Runnable transaction) throws Exception {
        List<Callable<Object>> all = Stream.generate(() -> Executors.callable(transaction))
                .limit(TRANSACTIONS)
                .toList();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Object> result : threads.invokeAll(all)) {
                result.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(1, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw Closing.<RuntimeException>rethrow(e);
        }
    }

    @Import({NotesApplication.class, Orders.class, StockController.class})
    @ImportHttpServices(group = "stock", types = StockClient.class)
    static class Application {}

    interface StockClient {

        @PostExchange("/sell")
        void sell();
    }

    static class Orders {

        private final JdbcTemplate jdbc;

        Orders(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @GlobalTransactional(timeout = "60s")
        public void place(Runnable calls) {
            calls.run();
        }

        @GlobalTransactional(timeout = "60s")
        @Transactional
        public void placeAndRecord(Runnable calls) {
            jdbc.update("insert into note values (?)", UUID.randomUUID().toString());
            calls.run();
        }
    }

    @RestController
    static class StockController {

        private final JdbcTemplate jdbc;

        StockController(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/sell")
        @Transactional
        public void sell() {
            jdbc.update("update stock set sold = sold + 1");
        }
    }
}
