package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalDeadlockException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.verification.probe.UnseenClient;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.site.SingleNodeCluster;
import dev.concordat.verification.stack.Cluster;
import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests deadlocks of real services whose transactions belong to two clusters, or whose leader dies. */
class DeadlockClustersIT {

    private static final Duration LIMIT = Duration.ofSeconds(50);

    /** Runs at a further cluster while the default one is draining. */
    private static final GlobalTransactionOptions ANYWHERE = GlobalTransactionOptions.DEFAULTS;

    private static final GlobalTransactionOptions AT_THE_DEFAULT_CLUSTER = ANYWHERE.withLockWait(LIMIT);

    /** A transaction that has written in one service, and writes in the other once the cycle is to close. */
    private record Transfer(String id, Future<?> result) {

        static Transfer begin(
                Ledgers ledgers, GlobalTransactionOptions options, int from, int account, CompletableFuture<?> closing)
                throws Exception {
            CompletableFuture<String> id = new CompletableFuture<>();
            Future<?> result = ledgers.threads.submit(() -> ledgers.inTransaction(options, () -> {
                ledgers.post(from, "/add/" + account);
                id.complete(
                        GlobalTransactionContext.current().orElseThrow().id().value());
                closing.join();
                ledgers.post(1 - from, "/add/" + account);
            }));
            return new Transfer(id.get(LIMIT.toSeconds(), TimeUnit.SECONDS), result);
        }
    }

    @Test
    @Tag("campaign")
    void cycleAcrossTwoClustersCostsItsYoungestInEitherCluster(@TempDir Path data) throws Exception {
        try (ProcessReaper leash = ProcessReaper.start(data)) {
            JavaProcess b = SingleNodeCluster.start("b", data, leash);
            URI home = SharedServers.shared().coordinator();
            b.awaitReady();
            Map<String, String> settings = Map.of(
                    "concordat.coordinator.clusters.b.urls",
                    b.url().toString(),
                    "concordat.coordinator.draining",
                    "true");
            try (Ledgers ledgers = new Ledgers("sharded", 2, settings)) {
                await().atMost(LIMIT).until(() -> {
                    Transfer trial = Transfer.begin(
                            ledgers, ANYWHERE, 0, ledgers.newAccount(), CompletableFuture.completedFuture(true));
                    trial.result().get();
                    return !status(b.url(), trial.id()).isEmpty();
                });

                for (boolean victimAtHome : List.of(true, false)) {
                    int account = ledgers.newAccount();
                    CompletableFuture<Boolean> closing = new CompletableFuture<>();
                    Transfer older = Transfer.begin(
                            ledgers, victimAtHome ? ANYWHERE : AT_THE_DEFAULT_CLUSTER, 0, account, closing);
                    Transfer younger = Transfer.begin(
                            ledgers, victimAtHome ? AT_THE_DEFAULT_CLUSTER : ANYWHERE, 1, account, closing);
                    closing.complete(true);

                    assertOnlyTheOlderCommits(ledgers, account, older, younger);
                    URI ofVictim = victimAtHome ? home : b.url();
                    URI ofSurvivor = victimAtHome ? b.url() : home;
                    assertThat(status(ofVictim, younger.id())).startsWith("abort");
                    assertThat(status(ofSurvivor, younger.id())).isEmpty();
                    assertThat(status(ofSurvivor, older.id())).startsWith("commit");
                    assertThat(status(ofVictim, older.id())).isEmpty();
                }
            }
        }
    }

    @Test
    @Tag("campaign")
    void nextLeaderBreaksTheCycleThatWaitedWhenItsPredecessorDied(@TempDir Path data) throws Exception {
        try (ProcessReaper leash = ProcessReaper.start(data)) {
            List<JavaProcess> nodes = threeNodes(data, leash);
            String urls = nodes.stream().map(node -> node.url().toString()).collect(Collectors.joining(","));
            Cluster cluster = new Cluster(nodes);
            try (Ledgers ledgers = new Ledgers("failover", 2, Map.of("concordat.coordinator.urls", urls))) {
                int account = ledgers.newAccount();
                CompletableFuture<Boolean> closing = new CompletableFuture<>();
                Transfer older = Transfer.begin(ledgers, ANYWHERE, 0, account, closing);
                Transfer younger = Transfer.begin(ledgers, ANYWHERE, 1, account, closing);
                JavaProcess leader = await().atMost(LIMIT)
                        .until(cluster::leader, Optional::isPresent)
                        .orElseThrow();
                JavaProcess follower = nodes.get((nodes.indexOf(leader) + 1) % nodes.size());

                // Without a quorum the cycle lasts until the test has seen it, however busy the machine is.
                signal("STOP", leader);
                signal("STOP", follower);
                closing.complete(true);
                await().atMost(LIMIT).until(() -> isBlocked(ledgers, 0) && isBlocked(ledgers, 1));
                leader.kill();
                signal("CONT", follower);

                assertOnlyTheOlderCommits(ledgers, account, older, younger);
                assertThat(get(follower.url(), "/v1/transactions/" + younger.id())
                                .path("reason")
                                .asString())
                        .isEqualTo("deadlock");
            }
        }
    }

    private static void assertOnlyTheOlderCommits(Ledgers ledgers, int account, Transfer older, Transfer younger)
            throws Exception {
        assertThatThrownBy(() -> younger.result().get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .cause()
                .isInstanceOf(GlobalDeadlockException.class)
                .hasMessageContaining(younger.id() + " waits for " + older.id());
        older.result().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        await().atMost(LIMIT).until(() -> ledgers.balance(0, account) == 1 && ledgers.balance(1, account) == 1);
    }

    private static List<JavaProcess> threeNodes(Path data, ProcessReaper leash) {
        Path logs = Path.of("target/site-logs");
        Path repository = Path.of(System.getProperty("test.repository", "../../.."));
        Commands commands = new Commands(new StackPlan(repository, logs, StackPorts.free(3)), data, UnpackedJar::of);
        List<JavaProcess> nodes = IntStream.range(0, 3)
                .mapToObj(index ->
                        new JavaProcess(commands.coordinator(index), logs.resolve("deadlock-" + index + ".log"), leash))
                .toList();
        nodes.forEach(JavaProcess::start);
        nodes.forEach(JavaProcess::awaitReady);
        return nodes;
    }

    private static void signal(String name, JavaProcess node) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + node.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    private static boolean isBlocked(Ledgers ledgers, int service) {
        return !ledgers.bean(service, JdbcTemplate.class)
                .queryForList(
                        "select 1 from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'")
                .isEmpty();
    }

    /** Returns the status at a cluster; empty if it does not know the transaction. */
    private static String status(URI cluster, String transaction) {
        JsonNode view = get(cluster, "/v1/transactions/" + transaction);
        return view.has("decision") ? view.path("status").asString() : "";
    }

    private static JsonNode get(URI coordinator, String path) {
        return Objects.requireNonNull(UnseenClient.builder()
                .baseUrl(coordinator)
                .build()
                .get()
                .uri(path)
                .exchange((request, response) -> JsonMapper.shared().readTree(response.getBody())));
    }
}
