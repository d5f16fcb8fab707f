package dev.concordat.verification.incidents;

import static dev.concordat.verification.incidents.ScriptApplication.COMMITTED;
import static dev.concordat.verification.incidents.ScriptServices.call;
import static dev.concordat.verification.incidents.ScriptServices.isLocked;
import static dev.concordat.verification.incidents.ScriptServices.withItems;
import static dev.concordat.verification.incidents.ScriptServices.writes;
import static dev.concordat.verification.site.ServiceProcess.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.faults.Fault;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.NeedsLocalMySql;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the mechanisms that keep an incident small, with two services on PostgreSQL and MariaDB. */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@NeedsLocalMySql
class IncidentsIT {

    private final URI coordinator = SharedServers.shared().coordinator();
    private final ScriptServices services = new ScriptServices(coordinator);
    private final Database orderRows = withItems(SharedServers.shared().createDatabase("incident_orders"));
    private final LocalMySql mariaDb = LocalMySql.start();
    private final Database stockRows = withItems(mariaDb.createDatabase("incident_stock"));

    /** Without heartbeats, only an operator or the timeout ends its transactions. */
    private final JavaProcess orders =
            services.start(orderRows, Map.of("concordat.timeout", "2m", "concordat.heartbeat-timeout", "off"));

    private final JavaProcess stock = services.start(stockRows, Map.of("concordat.timeout", "2m"));

    IncidentsIT() throws IOException {}

    @BeforeAll
    void start() {
        Stream.of(orders, stock).forEach(ServiceProcess::awaitReady);
    }

    @AfterAll
    void stop() {
        services.close();
        mariaDb.close();
    }

    @Test
    void quickMethodCommitsWhileASlowOneHoldsItsPlacesAndFillsTheQueue() throws IOException {
        List<CompletableFuture<String>> slow = IntStream.rangeClosed(100, 205)
                .mapToObj(row -> services.run(orders, "slow", "write " + row, "pause"))
                .toList();
        services.awaitPaused(orders, 5);
        assertThat(CompletableFuture.anyOf(slow.toArray(CompletableFuture[]::new))
                        .join())
                .asString()
                .contains("100 more are waiting");

        assertThat(services.run(orders, "quick", "write 1", call(stock.url(), 1))
                        .join())
                .isEqualTo(COMMITTED);

        assertThat(Files.readString(orders.log())).contains("(slow in incident-orders, ");
        services.resume(orders, 105);
        assertThat(slow)
                .map(CompletableFuture::join)
                .filteredOn(COMMITTED::equals)
                .hasSize(105);
    }

    @Test
    void operatorSeesAnOpenTransactionWithItsFrozenInitiatorAndAbortsIt() {
        CompletableFuture<String> result =
                services.run(orders, "Checkout.pay", "write 2", call(stock.url(), 2), "pause");
        services.awaitPaused(orders, 1);

        Fault.whileFrozen(orders, () -> {
            JsonNode open = await().atMost(LIMIT)
                    .until(() -> findOpen("Checkout.pay"), Optional::isPresent)
                    .orElseThrow();
            assertThat(open.path("initiator").asString()).isEqualTo("incident-orders");
            assertThat(open.path("holders").toString()).contains("incident-orders/", "incident-stock/");
            services.send(
                            "POST",
                            coordinator.resolve("/v1/transactions/"
                                    + open.path("transaction").asString() + "/abort"))
                    .join();
            assertThat(findOpen("Checkout.pay")).isEmpty();
            await().atMost(LIMIT).until(() -> !isLocked(stockRows, 2));
        });

        services.resume(orders, 1);
        assertThat(result.join()).isNotEqualTo(COMMITTED);
        assertThat(writes(orderRows, 2) + writes(stockRows, 2)).isZero();
    }

    @Test
    void databasesEndTheTransactionOfFrozenHolders() {
        CompletableFuture<String> result =
                services.run(orders, "frozen?seconds=10", "write 3", call(stock.url(), 3), "pause");
        services.awaitPaused(orders, 1);

        Fault.whileFrozen(
                orders,
                () -> Fault.whileFrozen(stock, () -> {
                    assertThat(isLocked(orderRows, 3) && isLocked(stockRows, 3)).isTrue();
                    await().atMost(LIMIT).until(() -> !isLocked(orderRows, 3) && !isLocked(stockRows, 3));
                }));

        services.resume(orders, 1);
        assertThat(result.join()).isNotEqualTo(COMMITTED);
        await().atMost(LIMIT)
                .until(() -> services.run(orders, "later", "write 3", call(stock.url(), 3))
                        .join()
                        .equals(COMMITTED));
        assertThat(List.of(writes(orderRows, 3), writes(stockRows, 3))).containsOnly(1);
    }

    @Test
    void unreachableSiblingAppearsInTheHealthDetailsOfAnInstanceThatStaysUp() {
        JavaProcess sibling = services.start(stockRows, Map.of("concordat.participant.url", ClosedPort.URL));
        try {
            await().atMost(LIMIT)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(
                                    services.post(stock.url(), "/health", "").join())
                            .contains("up=true", "unreachableInstances={" + ClosedPort.URL));
        } finally {
            sibling.stop();
        }
    }

    /** Each transaction begins at one instance, so the other forwards both the calls that wait for the row and those of its holder. */
    @Test
    void transactionsOnOneRowAllCommitThroughForwardedCalls() {
        JavaProcess sibling = services.start(stockRows, Map.of());
        try {
            ServiceProcess.awaitReady(sibling);
            String hot = call(sibling.url(), 4);

            List<CompletableFuture<String>> results = IntStream.range(300, 332)
                    .mapToObj(row -> services.run(orders, "hot", call(stock.url(), row), hot, hot))
                    .toList();

            assertThat(results).map(CompletableFuture::join).containsOnly(COMMITTED);
            await().atMost(LIMIT).until(() -> writes(stockRows, 4) == 2 * results.size());
        } finally {
            sibling.stop();
        }
    }

    /** Several methods take the spare places too, which leaves the fewest for the calls. Needs a machine without other load. */
    @Test
    void transfersOfSeveralMethodsInBothDirectionsCommitDirectlyAfterAStart() {
        List<JavaProcess> banks = Stream.of("cold_a", "cold_b")
                .map(name -> services.start(withItems(SharedServers.shared().createDatabase(name)), Map.of()))
                .toList();
        banks.forEach(ServiceProcess::awaitReady);

        List<CompletableFuture<String>> transfers = IntStream.range(0, 64)
                .mapToObj(row -> services.run(
                        banks.get(row % 2),
                        "method" + row % 8,
                        "write " + row,
                        call(banks.get((row + 1) % 2).url(), row)))
                .toList();

        assertThat(transfers).map(CompletableFuture::join).containsOnly(COMMITTED);
        banks.forEach(JavaProcess::stop);
    }

    private Optional<JsonNode> findOpen(String name) {
        String list = services.send("GET", coordinator.resolve("/v1/undecided")).join();
        return JsonMapper.shared()
                .readTree(list)
                .path("items")
                .valueStream()
                .filter(item -> item.path("name").asString("").equals(name))
                .findFirst();
    }
}
