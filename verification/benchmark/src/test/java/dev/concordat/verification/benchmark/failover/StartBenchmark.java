package dev.concordat.verification.benchmark.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.benchmark.CoordinatorJar;
import dev.concordat.verification.benchmark.Report;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Measures how long the plain jar, with default JVM options, takes to become ready. */
class StartBenchmark {

    private static final int ROUNDS = Integer.getInteger("benchmark.rounds", 3);
    private static final int CLIENTS = 16;
    private static final int COMMITS_BEFORE_RESTART = 1_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @Test
    void firstStart() throws IOException {
        Report report = new Report("start");
        for (int round = 0; round < ROUNDS; round++) {
            for (CoordinatorJar jar : CoordinatorJar.compared()) {
                try (Nodes nodes = Nodes.of(jar, 1)) {
                    report.add(jar.name() + ": " + measureStart(nodes.all().getFirst()));
                }
            }
        }
    }

    @Test
    void restartUnderLoad() throws Exception {
        Report report = new Report("restart");
        for (CoordinatorJar jar : CoordinatorJar.compared()) {
            try (Nodes nodes = Nodes.of(jar, 3)) {
                nodes.all().forEach(JavaProcess::start);
                nodes.all().forEach(StartBenchmark::awaitReady);
                report.add(jar.name() + ": " + measureRestart(nodes.all()));
            }
        }
    }

    private static String measureRestart(List<JavaProcess> nodes) throws Exception {
        List<URI> urls = nodes.stream().map(JavaProcess::url).toList();
        try (AckingParticipant participant = new AckingParticipant();
                Committers clients = new Committers(urls, null, participant.url(), CLIENTS, Duration.ZERO)) {
            AtomicInteger commits = new AtomicInteger();
            await().atMost(TIMEOUT)
                    .until(() -> commits.addAndGet(clients.drain().size()) >= COMMITS_BEFORE_RESTART);
            nodes.getLast().kill();
            String result = measureStart(nodes.getLast());
            long committed = clients.drain().stream().filter(Call::committed).count();
            assertThat(committed).isPositive();
            return result + ", " + committed + " commits meanwhile";
        }
    }

    private static String measureStart(JavaProcess node) {
        long begin = System.nanoTime();
        node.start();
        awaitReady(node);
        Duration cpu = ProcessHandle.of(node.pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow();
        return "ready after %.1f s and %.1f s of CPU time"
                .formatted((System.nanoTime() - begin) / 1e9, cpu.toMillis() / 1e3);
    }

    private static void awaitReady(JavaProcess node) {
        await().atMost(TIMEOUT)
                .failFast("see " + node.log(), () -> !node.isAlive())
                .until(node::isReady);
    }

    private record Nodes(List<JavaProcess> all, ProcessReaper reaper) implements AutoCloseable {

        static Nodes of(CoordinatorJar jar, int count) throws IOException {
            Path data = Files.createTempDirectory("concordat-benchmark-");
            ProcessReaper reaper = ProcessReaper.start(data);
            List<String> names =
                    IntStream.range(0, count).mapToObj(i -> "n" + i).toList();
            String members = names.stream()
                    .map(name -> name + "=127.0.0.1:" + Ports.free())
                    .collect(Collectors.joining(","));
            return new Nodes(
                    names.stream()
                            .map(name -> new JavaProcess(
                                    command(jar, name, members, data),
                                    Settings.TARGET.resolve(jar.name() + "-" + name + ".log"),
                                    reaper))
                            .toList(),
                    reaper);
        }

        private static JavaProcess.Command command(CoordinatorJar jar, String name, String members, Path data) {
            int port = Ports.free();
            List<String> arguments = List.of(
                    "--server.port=" + port,
                    "--concordat.node-id=" + name,
                    "--concordat.raft.members=" + members,
                    "--concordat.data-dir=" + data.resolve(name));
            return new JavaProcess.Command(
                    name, List.of(), jar.path(), List.of(), arguments, URI.create("http://127.0.0.1:" + port));
        }

        @Override
        public void close() {
            all.stream().filter(JavaProcess::isAlive).forEach(JavaProcess::kill);
            reaper.close();
        }
    }
}
