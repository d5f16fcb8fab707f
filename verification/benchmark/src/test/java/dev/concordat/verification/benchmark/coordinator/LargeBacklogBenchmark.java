package dev.concordat.verification.benchmark.coordinator;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.benchmark.failover.AckingParticipant;
import dev.concordat.verification.support.CpuUsage;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.Profile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts a node with a 1.5 GB heap and a million undelivered transactions ({@code -Dbenchmark.undelivered}). Measures the restart, the CPU time per commit, and the longest stall during a snapshot. */
class LargeBacklogBenchmark {

    private static final int UNDELIVERED = Integer.getInteger("benchmark.undelivered", 1_000_000);
    private static final int WARM_UP = 3;
    private static final int PAIRS = 7;
    private static final int HEAP_MEBIBYTES = 1_536;
    private static final String COMMIT = """
            {"await":"decision","branches":[{"branch":"1","participant":"bank","vote":"prepared"}]}""";

    /**
     * The node starts as after {@code kill -9}, and the backlog's participant stays down. Other participants are up,
     * and delivery to them counts towards the cost of a commit.
     */
    @Test
    void measuresNewCommitsAfterARestartWithALargeBacklog(@TempDir Path directory)
            throws IOException, InterruptedException {

        Path few = FilledLog.of(directory.resolve("few"), 1_000, "bank", Ports.free());
        Path many = FilledLog.of(directory.resolve("many"), UNDELIVERED, "bank", Ports.free());
        long begin = System.nanoTime();
        try (SmallNode full = start(many, Runtime.getRuntime().availableProcessors())) {
            long millis = NANOSECONDS.toMillis(System.nanoTime() - begin);
            System.out.println(
                    Profile.ofStartup("ready after " + millis + " ms, with a million", CpuUsage.of(full.handle())));
            deliverToAnotherParticipant(full);
            awaitIdle(full);
            try (SmallNode empty = start(few, Runtime.getRuntime().availableProcessors())) {
                compare(empty, full);
            }
            stallOfASnapshot("a whole node", full);

            assertThat(full.metricSum("concordat_transactions_unfinished")).isGreaterThanOrEqualTo(UNDELIVERED);
            assertThat(full.output()).doesNotContain("OutOfMemoryError", "Memory is low");
        }
    }

    /** Simulates a container with one CPU. The JVM is only configured that way, and can still use the other CPUs. */
    @Test
    void measuresALargeSnapshotOnOneProcessor(@TempDir Path directory) throws IOException {
        Path many = FilledLog.of(directory, UNDELIVERED, "bank", Ports.free());
        try (SmallNode node = start(many, 1)) {
            awaitIdle(node);
            stallOfASnapshot("a node with one processor", node);
        }
    }

    /** Returns the milliseconds until a commit with a running participant completes. */
    private static void deliverToAnotherParticipant(SmallNode node) {
        try (AckingParticipant other = new AckingParticipant()) {
            String path = "/v1/transactions/" + CommitLoad.newId() + "/commit";
            String body = """
                    {"branches":[{"branch":"1","participant":"other","vote":"prepared","callback":"%s"}]}""".formatted(other.url());
            long begin = System.nanoTime();
            await().pollDelay(Duration.ZERO)
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> node.post(path, body).body().contains("\"status\":\"committed\""));
            long millis = NANOSECONDS.toMillis(System.nanoTime() - begin);
            System.out.printf("a commit for another participant is delivered %d ms later%n", millis);
        }
    }

    /** Waits for the leader's one-time scan of its outstanding deliveries, which is not part of a commit's cost. */
    private static void awaitIdle(SmallNode node) {
        ProcessHandle process = node.handle();
        await().atMost(Duration.ofMinutes(3)).until(() -> {
            CpuUsage before = CpuUsage.of(process);
            pause(1_000);
            return CpuUsage.of(process).since(before).cpu().toMillis() < 200;
        });
    }

    /**
     * Starts a node with its full heap, because the serial collector grows the heap by full collections of a second
     * each.
     */
    private static SmallNode start(Path data, int processors) throws IOException {
        return SmallNode.start(
                data,
                "-Xms" + HEAP_MEBIBYTES + "m",
                "-Xmx" + HEAP_MEBIBYTES + "m",
                "-Xmn128m",
                "-XX:ActiveProcessorCount=" + processors);
    }

    /**
     * Compares CPU time per commit, background work included. The nodes alternate, because the machine's speed varies.
     */
    private void compare(SmallNode empty, SmallNode full) throws InterruptedException {
        try (AckingParticipant bank = new AckingParticipant()) {
            List<Double> ratios = new ArrayList<>();
            for (int pair = 0; pair < WARM_UP + PAIRS; pair++) {
                ratios.add(commitMicros("beside many", full, bank) / commitMicros("beside 1,000", empty, bank));
            }
            List<Double> warm = ratios.stream().skip(WARM_UP).sorted().toList();
            System.out.printf("CPU time per commit, compared with a backlog of 1,000: %.2f%n", warm.get(PAIRS / 2));
        }
    }

    private static double commitMicros(String way, SmallNode node, AckingParticipant bank) throws InterruptedException {
        CommitLoad.Result result = new CommitLoad(List.of(node.handle()), bank.url(), Duration.ofSeconds(5))
                .batched(4, 16, List.of(node.port()));
        assertThat(result.refused()).as("calls refused %s", way).isZero();
        return result.micros();
    }

    private static void stallOfASnapshot(String which, SmallNode node) {
        Runnable commit = () -> post(node, "/v1/transactions/" + CommitLoad.newId() + "/commit", COMMIT);
        commit.run();
        long before = longestStall(commit, () -> pause(5_000));
        long meanwhile = longestStall(commit, () -> post(node, "/v1/cluster/snapshots", ""));
        System.out.printf("%s: longest stall %d ms, while their snapshot is written %d ms%n", which, before, meanwhile);
    }

    private static void post(SmallNode node, String path, String body) {
        assertThatCode(() ->
                        assertThat(node.post(path, body).statusCode()).as(path).isEqualTo(200))
                .doesNotThrowAnyException();
    }

    /** Returns the longest wait for a response, in milliseconds, of a client that commits continuously. */
    private static long longestStall(Runnable commit, Runnable meanwhile) {
        CompletableFuture<Void> beside = CompletableFuture.runAsync(
                meanwhile, task -> Thread.ofPlatform().start(task));
        long longest = 0;
        while (!beside.isDone()) {
            long begin = System.nanoTime();
            commit.run();
            longest = Math.max(longest, System.nanoTime() - begin);
        }
        beside.join();
        return NANOSECONDS.toMillis(longest);
    }

    private static void pause(long millis) {
        try {
            // The measurement interval.
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
