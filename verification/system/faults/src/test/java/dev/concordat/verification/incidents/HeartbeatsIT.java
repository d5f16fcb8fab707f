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
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.TcpRelay;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Freezes, cuts off and kills an initiator whose timeout outlasts the test, with three coordinators and signed contexts. {@code
 * -Dheartbeats.nodes=1} uses one coordinator.
 */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HeartbeatsIT {

    /** Exceeds the default of 5 s and the wait for the first report. */
    private static final Duration OUTAGE = Duration.ofSeconds(8);

    private final Database orderRows = withItems(SharedServers.shared().createDatabase("heartbeat_orders"));
    private final Database stockRows = withItems(SharedServers.shared().createDatabase("heartbeat_stock"));
    private ProcessReaper reaper;
    private List<JavaProcess> nodes;
    private List<TcpRelay> relays;
    private ScriptServices services;
    private JavaProcess orders;
    private JavaProcess stock;

    /** Until this completes, the network delays everything between the initiator and the coordinators. */
    private volatile CompletableFuture<Boolean> connected = CompletableFuture.completedFuture(true);

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        reaper = ProcessReaper.start(data);
        List<String> names = Stream.of("beat1", "beat2", "beat3")
                .limit(Integer.getInteger("heartbeats.nodes", 3))
                .toList();
        nodes = CoordinatorNode.cluster(names, data).stream()
                .map(node -> SharedServers.launcher()
                        .start(node.withOwnUrl(), Path.of("target/site-logs", node.name() + ".log"), reaper))
                .toList();
        services = new ScriptServices(nodes.getFirst().url());
        relays = nodes.stream().map(this::relayTo).toList();
        orders = services.start(orderRows, settings(relays.stream().map(TcpRelay::url)));
        stock = services.start(stockRows, settings(nodes.stream().map(JavaProcess::url)));
        Stream.concat(nodes.stream(), Stream.of(orders, stock)).forEach(ServiceProcess::awaitReady);
    }

    private TcpRelay relayTo(JavaProcess node) {
        return TcpRelay.to(TcpRelay.addressOf(node.url()), connection -> new TcpRelay.Hook() {
            @Override
            public boolean onRequest(byte[] chunk) {
                return connected.join();
            }

            @Override
            public boolean onResponse(byte[] chunk) {
                return connected.join();
            }
        });
    }

    private static Map<String, String> settings(Stream<URI> coordinators) {
        return Map.of(
                "concordat.timeout",
                "20m",
                "concordat.one-phase-commit",
                "true",
                "concordat.coordinator.urls",
                coordinators.map(URI::toString).collect(Collectors.joining(",")));
    }

    @AfterAll
    void stop() {
        services.close();
        relays.forEach(TcpRelay::close);
        reaper.close();
    }

    @Test
    @Order(1)
    void frozenInitiatorLosesItsCalleesRowsAndItsLocksAndLearnsWhy() {
        CompletableFuture<String> committing = services.run(orders, "pay", "write 1", call(stock.url(), 1), "pause");
        CompletableFuture<String> calling =
                services.run(orders, "ship", call(stock.url(), 2), "pause", call(stock.url(), 2));
        CompletableFuture<String> locking = services.run(orders, "count", "lock frozen", "pause");
        CompletableFuture<String> local = services.run(orders, "note", "write 3", "pause");
        services.awaitPaused(orders, 4);
        CompletableFuture<String> healthy = services.run(stock, "slow", "lock slow", "write 4", "pause");
        services.awaitPaused(stock, 1);

        Fault.whileFrozen(orders, () -> {
            awaitFree("frozen", 1, 2);
            assertThat(isLocked(orderRows, 1)).isTrue();
        });

        services.resume(orders, 4);
        assertThat(Stream.of(committing, calling, locking).map(CompletableFuture::join))
                .allSatisfy(result -> assertThat(result)
                        .contains(
                                "GlobalTransactionAbortedException", "deadline-passed", "concordat.heartbeat-timeout"));
        services.resume(stock, 1);
        assertThat(List.of(local.join(), healthy.join())).containsOnly(COMMITTED);
        assertThat(List.of(writes(orderRows, 1), writes(stockRows, 1), writes(stockRows, 2)))
                .containsOnly(0);
        assertThat(get(nodes.getLast(), "/v1/transactions?status=aborted")).contains("\"pay\"", "\"count\"");
    }

    @Test
    @Order(2)
    void slowTransactionCommitsAfterAPauseOfTheLeader() {
        CompletableFuture<String> result =
                services.run(orders, "slow", "lock paused", "write 5", call(stock.url(), 5), "pause");
        services.awaitPaused(orders, 1);

        Fault.whileFrozen(leader(), () -> await().during(OUTAGE).atMost(LIMIT).until(() -> isLocked(stockRows, 5)));

        services.resume(orders, 1);
        assertThat(result.join()).isEqualTo(COMMITTED);
    }

    @Test
    @Order(3)
    void cutOffInitiatorLosesItsCalleesRowsAndItsLocksAndCannotCommitAfterwards() {
        CompletableFuture<String> calling = services.run(orders, "pay", "write 7", call(stock.url(), 7), "pause");
        CompletableFuture<String> locking = services.run(orders, "count", "lock isolated", "write 8", "pause");
        services.awaitPaused(orders, 2);

        connected = new CompletableFuture<>();
        try {
            awaitFree("isolated", 7);
        } finally {
            connected.complete(true);
        }

        services.resume(orders, 2);
        assertThat(List.of(calling.join(), locking.join()))
                .allSatisfy(result -> assertThat(result).contains("deadline-passed", "concordat.heartbeat-timeout"));
        assertThat(List.of(writes(orderRows, 7), writes(orderRows, 8), writes(stockRows, 7)))
                .containsOnly(0);
    }

    @Test
    @Order(4)
    void killedInitiatorLosesItsCalleesRowsAndItsLocks() {
        var unusedCaller = services.run(orders, "pay", "write 6", call(stock.url(), 6), "pause");
        var unusedLocker = services.run(orders, "count", "lock killed", "pause");
        services.awaitPaused(orders, 2);

        orders.kill();

        awaitFree("killed", 6);
        assertThat(writes(stockRows, 6)).isZero();
    }

    private void awaitFree(String lock, Integer... rows) {
        long start = System.nanoTime();
        assertThat(rows).allMatch(row -> isLocked(stockRows, row));
        await().atMost(LIMIT)
                .until(() -> Stream.of(rows).noneMatch(row -> isLocked(stockRows, row))
                        && !get(nodes.getLast(), "/v1/locks").contains("\"" + lock + "\""));
        System.out.println(lock + ": free after "
                + Duration.ofNanos(System.nanoTime() - start).toMillis() + " ms");
    }

    private JavaProcess leader() {
        String name = JsonMapper.shared()
                .readTree(get(nodes.getFirst(), "/v1/cluster"))
                .path("leader")
                .asString();
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private String get(JavaProcess node, String path) {
        return services.send("GET", node.url().resolve(path)).join();
    }
}
