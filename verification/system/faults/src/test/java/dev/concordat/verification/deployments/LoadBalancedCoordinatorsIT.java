package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.Deployment;
import dev.concordat.verification.site.Gateway;
import dev.concordat.verification.site.Host;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.stack.Cluster;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests three coordinators with tokens behind one nginx, which sends each request to the next node. A conversation
 * calls two instances of one service, so the second call is forwarded to the first instance, and the commit needs a
 * voting round.
 */
@Tag("campaign")
class LoadBalancedCoordinatorsIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** More than there are nodes, so that commits arrive at followers too. */
    private static final int ROUNDS = 4;

    private static final String TOKEN = "token-for-tests-of-";

    private final CounterDatabase shopCounter = CounterDatabase.create("balanced_shop");
    private final CounterDatabase stockCounter = CounterDatabase.create("balanced_stock");

    @Test
    void conversationsCommitThroughNginxAcrossALeaderKill() throws Exception {
        Path data = Files.createTempDirectory("concordat-balanced-");
        try (ProcessReaper leash = ProcessReaper.start(data);
                CounterServices services = new CounterServices()) {
            List<JavaProcess> nodes = startCoordinators(data, leash);
            try (Gateway gateway =
                    new Gateway(nodes.stream().map(JavaProcess::url).toList())) {
                JavaProcess shop = start(services, shopCounter, new Deployment(Host.SHOP, "/shop/"), gateway);
                JavaProcess[] stock = Stream.of(Host.STOCK, Host.SECOND_STOCK)
                        .map(host -> start(services, stockCounter, new Deployment(host, "/stock/"), gateway))
                        .toArray(JavaProcess[]::new);
                Stream.concat(Stream.of(shop), Stream.of(stock)).forEach(ServiceProcess::awaitReady);

                converse(services, shop, stock);
                Future<Integer> interrupted;
                try (Connection lock = shopCounter.lock()) {
                    interrupted = services.call(shop, "/conversation", stock);
                    shopCounter.awaitBlockedIncrement();
                    await().atMost(LIMIT)
                            .until(new Cluster(nodes, TOKEN + "viewer")::leader, Optional::isPresent)
                            .orElseThrow()
                            .kill();
                    lock.rollback();
                }
                assertThat(interrupted.get())
                        .as("status of the conversation that was open when the leader was killed")
                        .isEqualTo(200);
                converse(services, shop, stock);

                assertThat(shopCounter.value()).isEqualTo(2 * ROUNDS + 1);
                assertThat(stockCounter.value()).isEqualTo(stock.length * (2 * ROUNDS + 1));
                assertThat(shopCounter.prepared()).isEmpty();
                assertThat(stockCounter.prepared()).isEmpty();
            }
        }
    }

    private static void converse(CounterServices services, JavaProcess shop, JavaProcess[] stock) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            assertThat(services.call(shop, "/conversation", stock).get()).isEqualTo(200);
        }
    }

    private List<JavaProcess> startCoordinators(Path data, ProcessReaper leash) throws IOException {
        Path tokens = Files.write(
                data.resolve("tokens"),
                List.of(
                        principal(shopCounter.participant(), "client,participant"),
                        principal(stockCounter.participant(), "participant"),
                        principal("viewer", "viewer")));
        Files.setPosixFilePermissions(tokens, PosixFilePermissions.fromString("rw-------"));
        List<JavaProcess> nodes = CoordinatorNode.cluster(List.of("n1", "n2", "n3"), data).stream()
                .map(node -> node.with("--concordat.security.token-file=" + tokens))
                .map(node -> SharedServers.launcher()
                        .start(node, Path.of("target/site-logs/balanced-" + node.name() + ".log"), leash))
                .toList();
        nodes.forEach(JavaProcess::awaitReady);
        return nodes;
    }

    private static String principal(String name, String roles) {
        return name + " " + roles + " " + TOKEN + name;
    }

    private static JavaProcess start(
            CounterServices services, CounterDatabase counter, Deployment deployment, Gateway gateway) {
        Map<String, String> settings = deployment.settings();
        settings.put(
                "concordat.coordinator.urls",
                gateway.urls().stream().map(URI::toString).collect(Collectors.joining(",")));
        settings.put("concordat.coordinator.token", TOKEN + counter.participant());
        // The result must not depend on how long an election takes on a busy machine.
        for (String limit :
                List.of("timeout", "await-completion", "coordinator.decision-budget", "participant.lock-timeout")) {
            settings.put("concordat." + limit, LIMIT.toSeconds() + "s");
        }
        return services.start(counter, deployment.url(), settings);
    }
}
