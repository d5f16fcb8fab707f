package dev.concordat.verification.benchmark.coordinator;

import dev.concordat.verification.benchmark.Coordinators;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A single coordinator process with the C1 compiler only, an AOT cache, and by default a 256 MB heap. */
final class SmallNode implements AutoCloseable {

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ProcessReaper reaper;
    private final JavaProcess process;

    private SmallNode(Path packaged, Path data, List<String> extraOptions) throws IOException {
        UnpackedJar jar = UnpackedJar.of(packaged);
        int port = Ports.free();
        Path scratch = Files.createTempDirectory("concordat-benchmark-");
        this.reaper = ProcessReaper.start(scratch);
        this.process = new JavaProcess(
                new JavaProcess.Command(
                        "node",
                        List.of(),
                        jar.jar(),
                        Stream.of(UnpackedJar.SMALL_JVM_OPTIONS, jar.options(), extraOptions)
                                .flatMap(List::stream)
                                .toList(),
                        List.of(
                                "--server.port=" + port,
                                "--concordat.data-dir=" + data,
                                "--concordat.raft.address=127.0.0.1:" + Ports.free()),
                        URI.create("http://127.0.0.1:" + port)),
                Settings.TARGET.resolve("node-" + port + "-" + System.currentTimeMillis() + ".log"),
                reaper);
    }

    /** Starts a node with the given additional JVM options, and waits until it is ready. */
    static SmallNode start(Path data, String... options) throws IOException {
        return start(Coordinators.JAR, data, options);
    }

    static SmallNode start(Path jar, Path data, String... options) throws IOException {
        SmallNode node = new SmallNode(jar, data, List.of(options));
        node.process.start();
        node.process.awaitReady();
        return node;
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send("GET", path, HttpRequest.BodyPublishers.noBody());
    }

    HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return send("POST", path, HttpRequest.BodyPublishers.ofString(body));
    }

    HttpResponse<String> put(String path, String body) throws IOException, InterruptedException {
        return send("PUT", path, HttpRequest.BodyPublishers.ofString(body));
    }

    private HttpResponse<String> send(String method, String path, HttpRequest.BodyPublisher body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(process.url().resolve(path))
                .timeout(Duration.ofMinutes(1))
                .header("Content-Type", "application/json")
                .method(method, body)
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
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
        http.close();
        reaper.close();
    }
}
