package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs the packaged coordinator in a separate process and calls it over HTTP. */
final class NodeProcess implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Http http = new Http(Duration.ofSeconds(30));
    private final ProcessReaper reaper = ProcessReaper.start();
    private final JavaProcess process;

    private NodeProcess(CoordinatorLauncher launcher, CoordinatorNode node, Path output) {
        this.process = launcher.start(node, output, reaper);
    }

    /**
     * Starts a single-node cluster and waits until it is ready.
     *
     * @param before shell commands to run first, such as setting a limit
     */
    static NodeProcess start(Path output, Path dataDir, String before, String... arguments) {
        CoordinatorLauncher launcher =
                BuiltJar.launcher("256m").withPrefix(List.of("bash", "-c", before + " exec \"$@\"", "bash"));
        NodeProcess node = new NodeProcess(
                launcher, CoordinatorNode.single("node", dataDir).with(arguments), output);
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
        return http.get(url(path));
    }

    HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return http.sendJson("POST", url(path), body);
    }

    HttpResponse<String> put(String path, String body) throws IOException, InterruptedException {
        return http.sendJson("PUT", url(path), body);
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

    private URI url(String path) {
        return URI.create(process.url() + path);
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
            return Files.readString(process.log());
        } catch (IOException e) {
            return e.toString();
        }
    }

    int port() {
        return process.url().getPort();
    }

    ProcessHandle handle() {
        return ProcessHandle.of(process.pid()).orElseThrow();
    }

    /** Waits for the process to exit on its own. */
    int exitCode(Duration atMost) {
        assertThatCode(() -> process.awaitExit(atMost))
                .as(() -> "the node should have ended: " + output())
                .doesNotThrowAnyException();
        return process.exitCode().orElseThrow();
    }

    void kill() {
        process.kill();
        process.awaitExit(TIMEOUT);
    }

    @Override
    public void close() {
        try (reaper) {
            kill();
        }
    }
}
