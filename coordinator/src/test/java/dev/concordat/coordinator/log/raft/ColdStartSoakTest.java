package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts three nodes concurrently on empty directories, {@code cold.starts} times. Election timeouts far below the default
 * stand in for a busy machine, so that many starts take several terms.
 */
@EnabledIfSystemProperty(named = "test.factor", matches = "[2-9]|\\d{2,}")
@Tag("randomized")
class ColdStartSoakTest {

    private static final int STARTS = Integer.getInteger("cold.starts", 200);

    @Test
    void everyNodeServesAfterEveryColdStart(@TempDir Path directory) {
        Map<Long, Integer> startsByTerm = new TreeMap<>();
        // A stop mostly waits for connections to close, so it overlaps with the next starts.
        try (ExecutorService stops = Executors.newCachedThreadPool()) {
            for (int start = 0; start < STARTS; start++) {
                InProcessCluster cluster = new InProcessCluster(directory.resolve("start-" + start), 3);
                try {
                    startConcurrently(cluster, Duration.ofMillis(10 + 5L * (start % 8)));
                    cluster.nodes().forEach(node -> awaitService(cluster, node));
                    assertThat(cluster.halts).isEmpty();
                    startsByTerm.merge(cluster.log("n1").status().term(), 1, Integer::sum);
                } finally {
                    cluster.nodes().forEach(node -> stops.execute(() -> cluster.crash(node)));
                }
            }
        }
        System.out.println("Cold starts by the term in which all nodes served: " + startsByTerm);
    }

    private static void startConcurrently(InProcessCluster cluster, Duration election) {
        cluster.nodes().forEach(node -> cluster.election.put(node, election));
        CompletableFuture.allOf(cluster.nodes().stream()
                        .map(node -> CompletableFuture.runAsync(() -> cluster.start(node), Thread.ofPlatform()::start))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    private static void awaitService(InProcessCluster cluster, String node) {
        RatisLog log = cluster.log(node);
        try {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        AppendLoad.appendRange(log, 0, 1);
                        log.read().join();
                    });
        } catch (RuntimeException e) {
            throw new AssertionError(
                    node + " serves nothing: "
                            + cluster.nodes().stream()
                                    .map(each -> cluster.log(each).status())
                                    .toList(),
                    e);
        }
    }
}
