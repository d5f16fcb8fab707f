package dev.concordat.verification.benchmark.coordinator;

import dev.concordat.verification.benchmark.Coordinators;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A single coordinator process with the C1 compiler only, an AOT cache, and by default a 256 MB heap. */
final class SmallNode implements AutoCloseable {

    private final Http http = new Http(Duration.ofMinutes(1));
    private final ProcessReaper reaper = ProcessReaper.start();
    private final JavaProcess process;

    private SmallNode(Path packaged, Path data, List<String> extraOptions) {
        CoordinatorNode node = CoordinatorNode.single("node", data);
        Path log = Settings.TARGET.resolve("node-" + node.url().getPort() + "-" + System.currentTimeMillis() + ".log");
        this.process = CoordinatorLauncher.small(UnpackedJar.of(packaged))
                .withOptions(extraOptions)
                .start(node, log, reaper);
    }

    /** Starts a node with the given additional JVM options, and waits until it is ready. */
    static SmallNode start(Path data, String... options) throws IOException {
        return start(Coordinators.JAR, data, options);
    }

    static SmallNode start(Path jar, Path data, String... options) throws IOException {
        SmallNode node = new SmallNode(jar, data, List.of(options));
        node.process.awaitReady();
        return node;
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return http.get(process.url().resolve(path));
    }

    HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return http.sendJson("POST", process.url().resolve(path), body);
    }

    HttpResponse<String> put(String path, String body) throws IOException, InterruptedException {
        return http.sendJson("PUT", process.url().resolve(path), body);
    }

    /** Returns the sum of the Prometheus series with the given prefix, of which there must be at least one. */
    long metricSum(String prefix) throws IOException, InterruptedException {
        return get("/actuator/prometheus")
                .body()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Long::sum)
                .orElseThrow();
    }

    ProcessHandle handle() {
        return ProcessHandle.of(process.pid()).orElseThrow();
    }

    int port() {
        return process.url().getPort();
    }

    String output() throws IOException {
        return Files.readString(process.log());
    }

    @Override
    public void close() {
        process.kill();
        reaper.close();
    }
}
