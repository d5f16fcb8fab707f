package dev.concordat.verification.lra;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.TcpRelay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Runs the coordinator's jar behind a load balancer until the test JVM exits. {@code lra.nodes} sets the node count. */
final class CoordinatorCluster {

    static final Duration TIMEOUT = Duration.ofMinutes(2);
    static final CoordinatorCluster INSTANCE = new CoordinatorCluster(Integer.getInteger("lra.nodes", 1));

    private final ProcessReaper reaper = ProcessReaper.start();
    private final Map<String, JavaProcess> running = new ConcurrentHashMap<>();
    private final TcpRelay loadBalancer;
    private int connections;

    private CoordinatorCluster(int size) {
        CoordinatorLauncher launcher = CoordinatorLauncher.small(Path.of(System.getProperty("coordinator.jar")));
        Path directory = createDirectory();
        List<String> names = IntStream.range(0, size).mapToObj(i -> "n" + i).toList();
        for (CoordinatorNode member : CoordinatorNode.cluster(names, directory)) {
            CoordinatorNode node = member.with("--concordat.lra.enabled=true", "--concordat.raft.election-timeout=1s");
            running.put(node.name(), launcher.start(node, directory.resolve(node.name() + ".log"), reaper));
        }
        running.values().forEach(CoordinatorCluster::awaitReady);
        loadBalancer = new TcpRelay(TcpRelay.ANY_PORT, this::nextNode, connection -> new TcpRelay.Hook() {});
    }

    String url() {
        return loadBalancer.url().toString();
    }

    void killLeader() {
        String leader = Requests.json(url() + "/v1/cluster").path("leader").asText();
        running.remove(leader).kill();
    }

    private InetSocketAddress nextNode() {
        List<JavaProcess> nodes = List.copyOf(running.values());
        return TcpRelay.addressOf(nodes.get(connections++ % nodes.size()).url());
    }

    private static void awaitReady(JavaProcess node) {
        String start = node.url() + "/lra-coordinator/start?TimeLimit=1";
        await("the node that logs to " + node.log())
                .atMost(TIMEOUT)
                .pollInSameThread()
                .ignoreExceptions()
                .until(() -> Requests.send("POST", start, Map.of()).statusCode() == 201);
    }

    private static Path createDirectory() {
        try {
            return Files.createTempDirectory(Path.of("target"), "cluster");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
