package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the packaged coordinator in a separate process and calls it over HTTP. */
final class NodeProcess implements AutoCloseable {

    private static final Path JAR =
            Path.of("target", "concordat-coordinator.jar").toAbsolutePath();
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Process process;
    private final Path output;
    private final int port;
    private final String url;

    /**
     * Starts the process.
     *
     * @param before shell commands to run first, such as setting a limit
     */
    private NodeProcess(Path output, Path dataDir, String before, List<String> arguments) throws IOException {
        this.port = Ports.free();
        this.output = output;
        this.url = "http://127.0.0.1:" + port;
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        UnpackedJar jar = UnpackedJar.of(JAR);
        String command = before + " exec '" + java
                + "' -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m '"
                + String.join("' '", jar.arguments()) + "' --server.port=" + port + " --concordat.data-dir='" + dataDir
                + "' " + String.join(" ", arguments);
        this.process = new ProcessBuilder("bash", "-c", command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                .start();
    }

    /** Starts a single-node cluster and waits until it is ready. */
    static NodeProcess start(Path output, Path dataDir, String before, String... arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--concordat.raft.address=127.0.0.1:" + Ports.free());
        NodeProcess node = new NodeProcess(output, dataDir, before, all);
        try {
            node.awaitReady();
            return node;
        } catch (RuntimeException | Error e) {
            node.close();
            throw e;
        }
    }

    void awaitReady() {
        await().atMost(TIMEOUT).until(this::isReady);
    }

    boolean isReady() throws InterruptedException {
        assertThat(process.isAlive()).as(() -> "the node ended: " + output()).isTrue();
        try {
            return get("/actuator/health/readiness").statusCode() == 200;
        } catch (IOException notReady) {
            return false;
        }
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return http.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return http.send(
                request(path)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> put(String path, String body) throws IOException, InterruptedException {
        return http.send(
                request(path)
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Returns the sum of the node's metrics whose name and tags start with the prefix. */
    long metric(String begin) throws IOException, InterruptedException {
        List<String> lines = get("/actuator/prometheus")
                .body()
                .lines()
                .filter(line -> line.startsWith(begin))
                .toList();
        assertThat(lines).as(begin).isNotEmpty();
        return lines.stream()
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path)).timeout(Duration.ofSeconds(30));
    }

    /** Commits a new transaction with some 60 KB of branches, so that the log grows quickly. */
    Commit commitLarge() throws IOException, InterruptedException {
        String id = identifier();
        return new Commit(id, post("/v1/transactions/" + id + "/commit", largeCommit()));
    }

    /** A commit and its response. */
    record Commit(String transaction, HttpResponse<String> response) {}

    private static String largeCommit() {
        List<String> branches = new ArrayList<>();
        for (int i = 1; i <= 60; i++) {
            branches.add("{\"branch\":\"%d\",\"participant\":\"p\",\"vote\":\"prepared\",\"callback\":\"%s/%s\"}"
                    .formatted(i, ClosedPort.URL, "a".repeat(900)));
        }
        return "{\"await\":\"decision\",\"branches\":[" + String.join(",", branches) + "]}";
    }

    static String identifier() {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return TransactionId.of(System.currentTimeMillis(), random).value();
    }

    /** Returns all output of the process. */
    String output() {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            return e.toString();
        }
    }

    int port() {
        return port;
    }

    Process process() {
        return process;
    }

    /** Waits for the process to exit on its own. */
    int exitCode(Duration atMost) throws InterruptedException {
        assertThat(process.waitFor(atMost.toSeconds(), TimeUnit.SECONDS))
                .as(() -> "the node should have ended: " + output())
                .isTrue();
        return process.exitValue();
    }

    void kill() {
        process.destroyForcibly();
        await().atMost(TIMEOUT).until(() -> !process.isAlive());
    }

    @Override
    public void close() {
        kill();
        http.close();
    }
}
