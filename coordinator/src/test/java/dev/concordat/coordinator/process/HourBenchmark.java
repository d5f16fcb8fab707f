package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.rest.SmallParticipant;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.Figures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmarks an hour of retained transactions in a 256 MB heap; not part of the regular build. It runs, as fast as
 * possible, the number of transactions that {@code -Dfigures.hour} per second produce in an hour. The node retains each
 * for an hour.
 */
@EnabledIfSystemProperty(named = "figures.hour", matches = "\\d+")
class HourBenchmark {

    private static final int CONNECTIONS = 4;
    private static final int TOGETHER = 16;
    private static final int LOOKS = 10;
    private static final String COMPLETED = "concordat_transactions_completed_total{decision=\"commit\"";

    private final Queue<IOException> broken = new ConcurrentLinkedQueue<>();

    @Test
    void measuresAnHourOfTransactionsInASmallHeap(@TempDir Path directory) throws IOException, InterruptedException {
        try (SmallParticipant bank = new SmallParticipant("done", "");
                NodeProcess node = NodeProcess.start(directory.resolve("output"), directory.resolve("data"), "")) {
            node.put("/v1/participants/bank/instances/1", "{\"url\":\"" + bank.url() + "\",\"ttl\":\"PT1H\"}");
            int calls = Integer.getInteger("figures.hour") * 3_600 / TOGETHER;
            long begin = System.nanoTime();
            // The node is sampled periodically, while there is no load.
            for (int look = 0; look < LOOKS; look++) {
                AtomicInteger left = new AtomicInteger(calls / LOOKS);
                List<Thread> callers = IntStream.range(0, CONNECTIONS)
                        .mapToObj(i -> Thread.ofVirtual().start(() -> commit(node.port(), left)))
                        .toList();
                for (Thread caller : callers) {
                    caller.join();
                }
                say(node);
            }
            System.out.println(
                    "in " + Duration.ofNanos(System.nanoTime() - begin).toSeconds() + " s");
            assertThat(broken).isEmpty();
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(node.measured(COMPLETED))
                    .isEqualTo((long) calls / LOOKS * LOOKS * TOGETHER));
            assertThat(node.process().isAlive()).isTrue();
            assertThat(node.output()).doesNotContain("OutOfMemoryError", "Memory is low");
            new Figures(Path.of("target", "figures.properties")).note("hour.rate", Integer.getInteger("figures.hour"));
        }
    }

    private static void say(NodeProcess node) throws IOException, InterruptedException {
        System.out.println(node.get("/actuator/prometheus")
                .body()
                .lines()
                .filter(line -> line.startsWith(COMPLETED) || line.startsWith("concordat_heap_free"))
                .collect(Collectors.joining(", ")));
    }

    private void commit(int port, AtomicInteger left) {
        try (KeptConnection connection = new KeptConnection(port)) {
            while (left.getAndDecrement() > 0) {
                int status = connection.post(
                        "/v1/commits",
                        IntStream.range(0, TOGETHER)
                                .mapToObj(
                                        i -> "{\"transaction\":\"" + newId()
                                                + "\",\"branches\":[{\"branch\":\"1\",\"participant\":\"bank\",\"vote\":\"prepared\"}]}")
                                .collect(Collectors.joining(",", "{\"commits\":[", "]}")));
                if (status != 200 || connection.body().contains("\"status\":503")) {
                    throw new IOException("answered " + status + ": " + connection.body());
                }
            }
        } catch (IOException lost) {
            broken.add(lost);
        }
    }

    private static TransactionId newId() {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        return TransactionId.of(System.currentTimeMillis(), random);
    }
}
