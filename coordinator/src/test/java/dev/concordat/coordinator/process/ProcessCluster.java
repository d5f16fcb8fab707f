package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.CoordinatorApplication;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.UnpackedJar;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cluster of three processes, each of which can run this build or another. */
final class ProcessCluster implements AutoCloseable {

    private static final Path JAR =
            Path.of("target", "concordat-coordinator.jar").toAbsolutePath();

    private static final Duration STOPPING = Duration.ofSeconds(30);
    private static final int NODES = 3;

    private final Path directory;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Integer> ports = new ArrayList<>();
    private final List<@Nullable Process> running = new ArrayList<>();
    private final List<Integer> raftPorts = new ArrayList<>();

    private final Map<Integer, Map<String, String>> environments = new HashMap<>();

    private @Nullable RaftNetwork network;

    ProcessCluster(Path directory) throws IOException {
        this.directory = directory;

        for (int node = 0; node < NODES; node++) {
            ports.add(Ports.free());
            running.add(null);
            raftPorts.add(Ports.free());
        }
    }

    private String members() {
        return IntStream.range(0, NODES)
                .mapToObj(node -> "n" + (node + 1) + "=" + (network == null ? "127.0.0.1" : RaftNetwork.hostOf(node))
                        + ":" + raftPorts.get(node))
                .collect(Collectors.joining(","));
    }

    /** Routes the Raft connections through a network that can be partitioned. Call it before starting any node. */
    RaftNetwork network() throws IOException {
        network = new RaftNetwork(raftPorts, directory);
        return network;
    }

    /** Sets environment variables for the node's later starts. */
    void setEnvironment(int node, Map<String, String> variables) {
        environments.put(node, variables);
    }

    /** Sends a signal such as {@code STOP} or {@code CONT} to the node's process. */
    void signal(int node, String signal) throws IOException, InterruptedException {
        long pid = Objects.requireNonNull(running.get(node)).pid();
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid)
                        .start()
                        .waitFor())
                .isZero();
    }

    void kill(int node) {
        Objects.requireNonNull(running.get(node)).destroyForcibly().onExit().join();
    }

    List<String> urls() {
        return ports.stream().map(port -> "http://127.0.0.1:" + port).toList();
    }

    /** Returns the node that reports itself as the leader. */
    int leader() throws IOException, InterruptedException {
        for (int node = 0; node < NODES; node++) {
            if (get(node, "/actuator/prometheus").contains("concordat_log_leader 1.0")) {
                return node;
            }
        }
        throw new IllegalStateException("nobody leads");
    }

    /**
     * Starts a node.
     *
     * @param build classes to put before the jar on the class path, or null for the unmodified jar
     */
    void start(int node, @Nullable Path build) throws IOException {
        running.set(node, launch(node, build));
    }

    private Process launch(int node, @Nullable Path build) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of("-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m"));
        if (network != null) {
            command.add("-Djdk.net.hosts.file=" + network.hostsFile(node));
        }
        command.addAll(
                build == null
                        ? UnpackedJar.of(JAR).arguments()
                        : List.of(
                                "-XX:+UnlockDiagnosticVMOptions",
                                "-XX:-BytecodeVerificationRemote",
                                "-cp",
                                build
                                        + File.pathSeparator
                                        + UnpackedJar.unpacked(JAR).jar(),
                                CoordinatorApplication.class.getName()));
        command.addAll(List.of(
                "--server.port=" + ports.get(node),
                "--concordat.node-id=n" + (node + 1),
                "--concordat.raft.members=" + members(),
                "--concordat.data-dir=" + directory.resolve("data" + node)));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environments.getOrDefault(node, Map.of()));
        return builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(node).toFile()))
                .start();
    }

    /** Starts this build on a node's directory, expecting startup to fail, and returns the exit code. */
    int runUntilExit(int node) throws IOException, InterruptedException {
        Files.deleteIfExists(log(node));
        Process process = launch(node, null);
        running.set(node, process);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).as(() -> output(node)).isTrue();
        return process.exitValue();
    }

    /** Shuts the node down gracefully. */
    void stop(int node) throws InterruptedException {
        Process process = running.get(node);
        if (process != null) {
            process.destroy();
            assertThat(process.waitFor(STOPPING.toSeconds(), TimeUnit.SECONDS))
                    .as("stops")
                    .isTrue();
        }
    }

    void awaitReady(Duration timeout) {
        for (int node = 0; node < NODES; node++) {
            int each = node;
            await().atMost(timeout).until(() -> isReady(each));
        }
    }

    private boolean isReady(int node) throws IOException, InterruptedException {
        Process process = running.get(node);
        assertThat(process != null && process.isAlive()).as(() -> output(node)).isTrue();
        try {
            return send(node, "/actuator/health/readiness").statusCode() == 200;
        } catch (IOException notReady) {
            return false;
        }
    }

    /** Returns the feature level that each node has applied. */
    List<Integer> levels() throws IOException, InterruptedException {
        List<Integer> levels = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            levels.add(get(node, "/actuator/prometheus")
                    .lines()
                    .filter(line -> line.startsWith("concordat_feature_level "))
                    .map(line -> (int) Double.parseDouble(line.substring(line.indexOf(' '))))
                    .findFirst()
                    .orElseThrow());
        }
        return levels;
    }

    String get(int node, String path) throws IOException, InterruptedException {
        return send(node, path).body();
    }

    /** Posts and returns the response body, regardless of the status. */
    String post(int node, String path, String body) throws IOException, InterruptedException {
        return send(node, "POST", path, body);
    }

    /** Sends a request and returns the response body, regardless of the status. */
    String send(int node, String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(urls().get(node) + path))
                .timeout(Duration.ofSeconds(20))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private HttpResponse<String> send(int node, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(urls().get(node) + path))
                .timeout(Duration.ofSeconds(20))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    String output(int node) {
        try {
            return Files.readString(log(node));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private Path log(int node) {
        return directory.resolve("node" + node + ".log");
    }

    @Override
    public void close() {
        for (Process process : running) {
            if (process != null) {
                process.destroyForcibly().onExit().join();
            }
        }
        if (network != null) {
            network.close();
        }
        http.close();
    }
}
