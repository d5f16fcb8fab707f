package dev.concordat.verification.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.protocol.TransactionId;
import dev.concordat.test.DevelopmentCoordinator;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.PostgresServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;

/** Runs a developer's services, with the README's settings and without a value for their secret. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class DevelopmentCoordinatorIT {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final int port = Ports.free();
    private final List<ConfigurableApplicationContext> running = new ArrayList<>();
    private final Database ordersDatabase = PostgresServer.shared().createDatabase();
    private final Database stockDatabase = PostgresServer.shared().createDatabase();

    @TempDir
    private Path home;

    @RestController
    static class Keyed {
        private final Shop.Endpoints endpoints;

        Keyed(Shop.Endpoints endpoints) {
            this.endpoints = endpoints;
        }

        @PostMapping("/keyed/{key}/{item}")
        @GlobalTransactional(idempotencyKey = "#key", timeout = "${keyed.timeout}")
        @Transactional
        public String add(@PathVariable String key, @PathVariable String item) {
            return endpoints.add(item);
        }

        @PostMapping("/aborted/{item}")
        @Transactional
        public void addAndFail(@PathVariable String item) {
            endpoints.add(item);
            throw new GlobalTransactionAbortedException(
                    TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]), "deadlock", null, null);
        }
    }

    @AfterEach
    void stop() {
        running.reversed().forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void servicesShareTheCoordinatorAndOutliveItsHost(CapturedOutput output) throws Exception {
        ConfigurableApplicationContext orders = startWithImport("orders", ordersDatabase);
        ConfigurableApplicationContext stock = startWithImport("stock", stockDatabase);
        assertThat(output).containsOnlyOnce("Started an in-memory coordinator").contains("It keeps nothing");
        place(orders, stock, "book");
        TransactionId saga = orders.getBean(GlobalTransactionTemplate.class)
                .execute(GlobalTransactionOptions.DEFAULTS.withSaga().withTimeout(Duration.ofDays(3)), transaction -> {
                    post(orders, stock, "/seats/1A");
                    return Objects.requireNonNull(transaction).suspend();
                });

        orders.close();
        leavePreparedBranch();
        ConfigurableApplicationContext restarted = startWithImport("orders", ordersDatabase);

        await().atMost(PATIENCE)
                .until(() -> shop(restarted).prepared() == 0 && !shop(stock).has("1A"));
        assertThat(output).contains("other databases may keep its writes, transaction=" + saga);
        assertThat(shop(restarted).has("left")).isFalse();
        place(restarted, stock, "lamp");
    }

    @Test
    void serviceWithoutTheImportJoinsWithTheSecret() throws Exception {
        ConfigurableApplicationContext stock = startWithImport("stock", stockDatabase);
        Path secret = home.resolve(".concordat/development-secret");
        ConfigurableApplicationContext orders =
                start("orders", ordersDatabase, Keyed.class, "--DEVELOPMENT_SECRET=" + Files.readString(secret));

        place(orders, stock, "book");
        assertThat(Files.getPosixFilePermissions(secret)).isEqualTo(PosixFilePermissions.fromString("rw-------"));

        post(stock, orders, "/keyed/1/pen");
        assertThatThrownBy(() -> post(stock, orders, "/keyed/1/ink"))
                .isInstanceOfSatisfying(
                        HttpClientErrorException.class,
                        e -> assertThat(e.getStatusCode().value()).isEqualTo(422));

        shop(stock)
                .place(
                        "rest",
                        () -> assertThatThrownBy(() -> post(stock, orders, "/aborted/undone"))
                                .isInstanceOf(HttpServerErrorException.ServiceUnavailable.class));
        assertThat(shop(stock).has("rest")).isTrue();
        assertThat(shop(orders).has("undone")).isFalse();
    }

    @Test
    void serviceWithoutAnyCoordinatorRefusesBeforeItPrepares(CapturedOutput output) {
        ConfigurableApplicationContext orders = start(
                "orders",
                ordersDatabase,
                Keyed.class,
                "--DEVELOPMENT_SECRET=" + "s".repeat(32),
                "--concordat.coordinator.urls=" + ClosedPort.URL);

        assertThatThrownBy(() -> post(orders, orders, "/keyed/1/pen"))
                .isInstanceOf(HttpServerErrorException.ServiceUnavailable.class);

        assertThat(shop(orders).prepared()).isZero();
        assertThat(output).contains("has not reached a coordinator since its start");
    }

    @Test
    void anotherProgramOnThePortStopsTheStart() throws Exception {
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        other.start();
        try {
            assertThatThrownBy(() -> startWithImport("orders", ordersDatabase))
                    .hasStackTraceContaining("The port is in use");
        } finally {
            other.stop(0);
        }
    }

    /** The branch's timeout is an hour. */
    private void leavePreparedBranch() throws Exception {
        TransactionId id = TransactionId.of(System.currentTimeMillis() - 60_000, new byte[TransactionId.RANDOM_BYTES]);
        try (Connection connection = ordersDatabase.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "begin; insert into concordat_fence values ('" + id + "', '1', 'orders', 'work', 'concordat');"
                            + " insert into orders values ('left'); prepare transaction 'concordat:concordat:" + id
                            + ":1:orders:3600000'");
        }
    }

    private static void place(
            ConfigurableApplicationContext caller, ConfigurableApplicationContext callee, String item) {
        shop(caller).place(item, () -> post(caller, callee, "/orders/" + item));
        assertThat(List.of(caller, callee)).allMatch(service -> shop(service).has(item));
    }

    private static Shop.Orders shop(ConfigurableApplicationContext service) {
        return service.getBean(Shop.Orders.class);
    }

    private static void post(
            ConfigurableApplicationContext caller, ConfigurableApplicationContext callee, String path) {
        caller.getBean(RestClient.Builder.class)
                .build()
                .post()
                .uri("http://127.0.0.1:" + callee.getEnvironment().getProperty("local.server.port") + path)
                .retrieve()
                .toBodilessEntity();
    }

    private ConfigurableApplicationContext startWithImport(String name, Database database) {
        return start(name, database, DevelopmentCoordinator.class);
    }

    private ConfigurableApplicationContext start(String name, Database database, Class<?> source, String... arguments) {
        ConfigurableApplicationContext service = new SpringApplicationBuilder(Shop.class, source)
                .properties("concordat.coordinator.urls=http://localhost:" + port)
                .run(Stream.concat(
                                Stream.of(arguments),
                                Stream.of(
                                        "--user.home=" + home,
                                        "--spring.application.name=" + name,
                                        "--server.address=127.0.0.1",
                                        "--server.port=0",
                                        "--spring.datasource.url=" + database.url(),
                                        "--spring.datasource.username=" + database.user(),
                                        "--spring.datasource.password=" + database.password(),
                                        "--spring.sql.init.mode=always",
                                        "--keyed.timeout=20s",
                                        "--concordat.propagation.hosts=127.0.0.1",
                                        "--concordat.propagation.secrets=${DEVELOPMENT_SECRET}"))
                        .toArray(String[]::new));
        running.add(service);
        return service;
    }
}
