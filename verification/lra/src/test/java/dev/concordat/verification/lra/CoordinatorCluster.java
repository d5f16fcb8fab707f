package dev.concordat.verification.lra;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs the coordinator's jar behind a load balancer until the test JVM exits. {@code lra.nodes} sets the node count. */
final class CoordinatorCluster {

    static final Duration TIMEOUT = Duration.ofMinutes(2);
    static final CoordinatorCluster INSTANCE = new CoordinatorCluster(Integer.getInteger("lra.nodes", 1));

    private final Map<String, Process> nodes = new ConcurrentHashMap<>();
    private final String url;

    private CoordinatorCluster(int size) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> nodes.values().forEach(Process::destroyForcibly)));
        List<Integer> ports = Stream.generate(CoordinatorCluster::freePort)
                .distinct()
                .limit(2L * size)
                .toList();
        String members = IntStream.range(0, size)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + ports.get(size + i))
                .collect(Collectors.joining(","));
        try {
            Path directory = Files.createTempDirectory(Path.of("target"), "cluster");
            for (int i = 0; i < size; i++) {
                start(directory, "n" + i, ports.get(i), ports.get(size + i), members);
            }
            url = "http://127.0.0.1:" + new LoadBalancer(ports.subList(0, size)).port();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ports.subList(0, size).forEach(CoordinatorCluster::awaitReady);
    }

    private void start(Path directory, String name, int port, int raftPort, String members) throws IOException {
        ProcessBuilder node = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-jar",
                System.getProperty("coordinator.jar"),
                "--server.port=" + port,
                "--concordat.lra.enabled=true",
                "--concordat.node-id=" + name,
                "--concordat.data-dir=" + directory.resolve(name),
                "--concordat.raft.election-timeout=1s",
                "--concordat.raft.address=127.0.0.1:" + raftPort,
                "--concordat.raft.members=" + members);
        nodes.put(
                name,
                node.redirectErrorStream(true)
                        .redirectOutput(directory.resolve(name + ".log").toFile())
                        .start());
    }

    private static void awaitReady(int port) {
        await("the node on port " + port + ", which logs to target/cluster*")
                .atMost(TIMEOUT)
                .pollInSameThread()
                .ignoreExceptions()
                .until(() -> Http.send("POST", "http://127.0.0.1:" + port + "/lra-coordinator/start?TimeLimit=1")
                                .statusCode()
                        == 201);
    }

    String url() {
        return url;
    }

    void killLeader() throws InterruptedException {
        nodes.get(Http.json(url + "/v1/cluster").path("leader").asText())
                .destroyForcibly()
                .waitFor();
    }

    static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
