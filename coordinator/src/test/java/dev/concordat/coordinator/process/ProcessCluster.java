package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.CoordinatorApplication;
import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LauncherJar;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A cluster of three processes, each of which can run this build or another. */
final class ProcessCluster implements AutoCloseable {

    private static final Duration STOPPING = Duration.ofSeconds(30);
    private static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final int NODES = NAMES.size();
    private static final String HEAP = "192m";

    private final Path directory;
    private final Http http = new Http(Duration.ofSeconds(20));
    private final ProcessReaper reaper = ProcessReaper.start();
    private final Map<Integer, JavaProcess> running = new HashMap<>();
    private final Map<Integer, Map<String, String>> environments = new HashMap<>();

    private List<CoordinatorNode> members;
    private @Nullable RaftNetwork network;

    ProcessCluster(Path directory) {
        this.directory = directory;
        this.members = CoordinatorNode.cluster(NAMES, directory);
    }

    /** Routes the Raft connections through a network that can be partitioned. Call it before any other method. */
    RaftNetwork network() throws IOException {
        useHostNames();
        network =
                new RaftNetwork(members.stream().map(CoordinatorNode::raftPort).toList(), directory);
        return network;
    }

    /** Gives the nodes the Raft hosts of {@link RaftNetwork#hostOf}. Call it before any other method. */
    void useHostNames() {
        members = CoordinatorNode.cluster(NAMES, directory, name -> RaftNetwork.hostOf(NAMES.indexOf(name)));
    }

    /** Sets environment variables for the node's later starts. */
    void setEnvironment(int node, Map<String, String> variables) {
        environments.put(node, variables);
    }

    /** Sends a signal such as {@code STOP} or {@code CONT} to the node's process. */
    void signal(int node, String signal) throws IOException, InterruptedException {
        long pid = process(node).pid();
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid)
                        .start()
                        .waitFor())
                .isZero();
    }

    void kill(int node) {
        process(node).kill();
        process(node).awaitExit(STOPPING);
    }

    List<String> urls() {
        return members.stream().map(member -> member.url().toString()).toList();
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
        CoordinatorLauncher launcher = build == null ? BuiltJar.launcher(HEAP) : launcherOf(build, node);
        if (network != null) {
            launcher = launcher.withOptions(List.of("-Djdk.net.hosts.file=" + network.hostsFile(node)));
        }
        List<String> env = new ArrayList<>(List.of("env"));
        environments.getOrDefault(node, Map.of()).forEach((name, value) -> env.add(name + "=" + value));
        running.put(node, launcher.withPrefix(env).start(members.get(node), log(node), reaper));
    }

    private CoordinatorLauncher launcherOf(Path build, int node) throws IOException {
        Path jar = LauncherJar.write(
                directory.resolve("launcher" + node + ".jar"),
                CoordinatorApplication.class.getName(),
                List.of(build, UnpackedJar.unpacked(BuiltJar.PATH).jar()));
        return CoordinatorLauncher.of(jar, BuiltJar.options(HEAP))
                .withOptions(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
    }

    /** Starts a build on a node's directory, expecting startup to fail, and returns the exit code. */
    int runUntilExit(int node, @Nullable Path build) throws IOException {
        Files.deleteIfExists(log(node));
        start(node, build);
        assertThatCode(() -> process(node).awaitExit(Duration.ofSeconds(60)))
                .as(() -> output(node))
                .doesNotThrowAnyException();
        return process(node).exitCode().orElseThrow();
    }

    /** Shuts the node down gracefully. */
    void stop(int node) {
        JavaProcess process = running.get(node);
        if (process != null) {
            process.terminate();
            process.awaitExit(STOPPING);
        }
    }

    private JavaProcess process(int node) {
        return Objects.requireNonNull(running.get(node));
    }

    void awaitReady(Duration timeout) {
        for (int node = 0; node < NODES; node++) {
            int each = node;
            await().atMost(timeout).until(() -> isReady(each));
        }
    }

    private boolean isReady(int node) throws IOException, InterruptedException {
        JavaProcess process = running.get(node);
        assertThat(process != null && process.isAlive()).as(() -> output(node)).isTrue();
        try {
            return http.get(url(node, "/actuator/health/readiness")).statusCode() == 200;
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
        return http.get(url(node, path)).body();
    }

    /** Posts and returns the response body, regardless of the status. */
    String post(int node, String path, String body) throws IOException, InterruptedException {
        return send(node, "POST", path, body);
    }

    /** Sends a request and returns the response body, regardless of the status. */
    String send(int node, String method, String path, String body) throws IOException, InterruptedException {
        return http.sendJson(method, url(node, path), body).body();
    }

    private URI url(int node, String path) {
        return URI.create(members.get(node).url() + path);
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
        try (reaper) {
            running.keySet().forEach(this::kill);
        }
        if (network != null) {
            network.close();
        }
    }
}
