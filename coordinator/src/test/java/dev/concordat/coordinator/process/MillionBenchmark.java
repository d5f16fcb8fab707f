package dev.concordat.coordinator.process;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import com.sun.management.OperatingSystemMXBean;
import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.raft.RaftOptions;
import dev.concordat.coordinator.log.raft.RatisLog;
import dev.concordat.coordinator.rest.SmallParticipant;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.protocol.BranchId;
import dev.concordat.verification.support.Figures;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.Profile;
import dev.concordat.verification.support.Usage;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmarks a single node with a large state; not part of the regular build. It measures a transaction's cost in the
 * log and the state with 1,000 and with {@code -Dfigures.million} undelivered transactions, how long commits stall
 * while their snapshot is written, and how long that snapshot takes to read. Requires {@code -Xmx1536m -Xmn128m}, and
 * passes the same options to a node that starts with that state.
 */
@EnabledIfSystemProperty(named = "figures.million", matches = "\\d+")
class MillionBenchmark {

    private static final int GROUP = 20;
    private static final int MEASURED = 20_000;

    private static final int WARM_UP = 3;
    private static final int PAIRS = 7;
    private static final int HEAP_MEBIBYTES = 1_536;
    private static final String COMMIT = """
            {"await":"decision","branches":[{"branch":"1","participant":"bank","vote":"prepared"}]}""";

    private final Figures figures = new Figures(Path.of("target", "figures.properties"));
    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    @Test
    void measuresCommitCostWithAThousandAndAMillionUndelivered(@TempDir Path directory) {
        RaftOptions options = RaftOptions.of(
                "n1", "concordat", directory, List.of(new RaftOptions.Member("n1", "127.0.0.1", Ports.free())));
        try (RatisLog log = open(options)) {
            raiseLevel(log);
            fill(log, 1_000);
            cycles(log, MEASURED);
            long alone = cycles(log, MEASURED);
            System.out.printf("beside 1,000: %d us of CPU for a transaction%n", alone);
            fill(log, Integer.getInteger("figures.million"));
            cycles(log, MEASURED);
            long among = cycles(log, MEASURED);
            System.out.printf(
                    "beside %,d: %d us of CPU for a transaction%n",
                    log.applied().table().unfinished().size(), among);
            System.out.printf("longest stall before the snapshot: %d ms%n", longestStall(log, () -> pause(5_000)));
            System.out.printf("while the snapshot is written: %d ms%n", longestStall(log, log::takeSnapshot));
        }
        long cpu = system.getProcessCpuTime();
        long begin = System.nanoTime();
        try (RatisLog log = open(options)) {
            long millis = NANOSECONDS.toMillis(System.nanoTime() - begin);
            figures.note("million.read.millis", (double) millis);
            System.out.printf(
                    "%,d read in %d ms, %d ms of CPU%n",
                    log.applied().table().size(), millis, NANOSECONDS.toMillis(system.getProcessCpuTime() - cpu));
        }
    }

    @Test
    void measuresStallsDuringASnapshotOfFinishedTransactions(@TempDir Path directory) {
        RaftOptions options = RaftOptions.of(
                "n1", "concordat", directory, List.of(new RaftOptions.Member("n1", "127.0.0.1", Ports.free())));
        try (RatisLog log = open(options)) {
            raiseLevel(log);
            cycles(log, Integer.getInteger("figures.million"));
            long before = longestStall(log, () -> pause(5_000));
            long meanwhile = longestStall(log, log::takeSnapshot);
            System.out.printf(
                    "%,d finished: longest stall %d ms, while their snapshot is written %d ms%n",
                    log.applied().table().size(), before, meanwhile);
            assertThat(log.applied().table().summaries().size())
                    .as("summaries, as almost all that a node remembers")
                    .isGreaterThan(log.applied().table().size() / 2);
        }
    }

    /**
     * The node starts as after {@code kill -9}, and the backlog's participant stays down. Other participants are up,
     * and delivery to them counts towards the cost of a commit.
     */
    @Test
    void measuresNewCommitsAfterARestartWithALargeBacklog(@TempDir Path directory)
            throws IOException, InterruptedException {
        int million = Integer.getInteger("figures.million");
        Path few = FilledLog.of(directory.resolve("few"), 1_000, "bank", Ports.free());
        Path many = FilledLog.of(directory.resolve("many"), million, "bank", Ports.free());
        long begin = System.nanoTime();
        try (NodeProcess full = start(many, "")) {
            long millis = NANOSECONDS.toMillis(System.nanoTime() - begin);
            figures.note("restart.million.millis", (double) millis);
            System.out.println(Profile.ofStart(
                    "ready after " + millis + " ms, with a million",
                    Usage.of(full.process().toHandle())));
            figures.note("million.delivery.millis", (double) untilAnotherIsCarriedOut(full));
            awaitIdle(full);
            try (NodeProcess empty = start(few, "")) {
                compare(empty, full);
            }
            figures.note("million.stall.millis", (double) stallOfASnapshot("a whole node", full));

            assertThat(full.measured("concordat_transactions_unfinished")).isGreaterThanOrEqualTo(million);
            assertThat(full.output()).doesNotContain("OutOfMemoryError", "Memory is low");
            figures.note("million.heap.mebibytes", HEAP_MEBIBYTES);
        }
    }

    /** Simulates a container with one CPU. The JVM is only configured that way, and can still use the other CPUs. */
    @Test
    void measuresALargeSnapshotOnOneProcessor(@TempDir Path directory) throws IOException {
        Path many = FilledLog.of(directory, Integer.getInteger("figures.million"), "bank", Ports.free());
        try (NodeProcess node = start(many, "-XX:ActiveProcessorCount=1")) {
            awaitIdle(node);
            stallOfASnapshot("a node with one processor", node);
        }
    }

    /** Returns the milliseconds until a commit with a running participant completes. */
    private static long untilAnotherIsCarriedOut(NodeProcess node) throws IOException {
        try (SmallParticipant other = new SmallParticipant("done", "")) {
            String path = "/v1/transactions/" + NodeProcess.identifier() + "/commit";
            String body = """
                    {"branches":[{"branch":"1","participant":"other","vote":"prepared","callback":"%s"}]}""".formatted(other.url());
            long begin = System.nanoTime();
            await().pollDelay(Duration.ZERO)
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> node.post(path, body).body().contains("\"status\":\"committed\""));
            long millis = NANOSECONDS.toMillis(System.nanoTime() - begin);
            System.out.printf("another one is carried out %d ms later%n", millis);
            return millis;
        }
    }

    /** Waits for the leader's one-time scan of its outstanding deliveries, which is not part of a commit's cost. */
    private static void awaitIdle(NodeProcess node) {
        ProcessHandle process = node.process().toHandle();
        await().atMost(Duration.ofMinutes(3)).until(() -> {
            Usage before = Usage.of(process);
            pause(1_000);
            return Usage.of(process).since(before).cpu().toMillis() < 200;
        });
    }

    /**
     * Starts a node with its full heap, because the serial collector grows the heap by full collections of a second
     * each.
     */
    private static NodeProcess start(Path data, String option) throws IOException {
        String options = "export _JAVA_OPTIONS='-Xms%dm -Xmx%<dm -Xmn128m %s';".formatted(HEAP_MEBIBYTES, option);
        return NodeProcess.start(data.resolveSibling("output"), data, options);
    }

    /**
     * Compares CPU time per commit, background work included. The nodes alternate, because the machine's speed varies.
     */
    private void compare(NodeProcess empty, NodeProcess full) throws IOException, InterruptedException {
        try (SmallParticipant bank = new SmallParticipant("done", "")) {
            List<Double> ratios = new ArrayList<>();
            for (int pair = 0; pair < WARM_UP + PAIRS; pair++) {
                ratios.add(commitMicros("beside many", full, bank) / commitMicros("beside 1,000", empty, bank));
            }
            figures.note("million.cost", CommitLoad.medianOfLast(PAIRS, ratios));
        }
    }

    private static double commitMicros(String way, NodeProcess node, SmallParticipant bank)
            throws InterruptedException {
        CommitLoad.Result result =
                new CommitLoad(List.of(node.process().toHandle()), bank).together(way, 4, 16, List.of(node.port()));
        assertThat(result.refused()).as("calls refused %s", way).isZero();
        return result.micros();
    }

    private static long stallOfASnapshot(String which, NodeProcess node) {
        Runnable commit = () -> post(node, "/v1/transactions/" + NodeProcess.identifier() + "/commit", COMMIT);
        commit.run();
        long before = longestStall(commit, () -> pause(5_000));
        long meanwhile = longestStall(commit, () -> post(node, "/v1/cluster/snapshots", ""));
        System.out.printf("%s: longest stall %d ms, while their snapshot is written %d ms%n", which, before, meanwhile);
        return meanwhile;
    }

    private static void post(NodeProcess node, String path, String body) {
        assertThatCode(() ->
                        assertThat(node.post(path, body).statusCode()).as(path).isEqualTo(200))
                .doesNotThrowAnyException();
    }

    private static RatisLog open(RaftOptions options) {
        return RatisLog.open(options, List.of(), (why, cause) -> System.out.println(why));
    }

    /**
     * Raises the feature level as a starting coordinator does, because only higher levels summarize finished
     * transactions.
     */
    private static void raiseLevel(RatisLog log) {
        int newest = FeatureLevels.supported();
        log.append(List.of(
                        new Command.AnnounceNode(new ClusterNode("n1", "http://n1", newest, "test")),
                        new Command.RaiseLevel(newest, List.of("n1"))))
                .join();
    }

    private static void fill(RatisLog log, int count) {
        for (int i = 0; i < count; i += 1_000) {
            log.append(FilledLog.commits(1_000, "bank")).join();
        }
    }

    /** Commits and acknowledges the given number of transactions, and returns the CPU microseconds per transaction. */
    private long cycles(RatisLog log, int count) {
        long before = system.getProcessCpuTime();
        for (int i = 0; i < count; i += GROUP) {
            cycle(log);
        }
        return NANOSECONDS.toMicros(system.getProcessCpuTime() - before) / count;
    }

    private static void cycle(RatisLog log) {
        List<Command> commits = FilledLog.commits(GROUP, "bank");
        log.append(commits).join();
        List<Command> ends = new ArrayList<>();
        for (Command commit : commits) {
            if (commit instanceof Command.DecideCommit decided) {
                ends.add(new Command.Acknowledge(decided.id(), new BranchId("1")));
                ends.add(new Command.Acknowledge(decided.id(), new BranchId("2")));
            }
        }
        log.append(ends).join();
    }

    private static long longestStall(RatisLog log, Runnable meanwhile) {
        return longestStall(() -> log.append(FilledLog.commits(1, "bank")).join(), meanwhile);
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
