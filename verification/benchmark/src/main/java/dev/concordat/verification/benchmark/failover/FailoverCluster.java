package dev.concordat.verification.benchmark.failover;

import dev.concordat.verification.stack.Cluster;
import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Runs only the coordinators of a stack plan. When this JVM exits, they are killed and their data is deleted. */
final class FailoverCluster implements AutoCloseable {

    private static final Duration ELECTION_LIMIT = Duration.ofSeconds(30);

    private final ProcessReaper reaper;
    private final List<JavaProcess> nodes;
    private final Cluster cluster;

    /**
     * Creates the cluster without starting it.
     *
     * @param token the bearer token for the nodes, which may not require one
     */
    FailoverCluster(StackPlan plan, String token) throws IOException {
        Path data = Files.createTempDirectory("concordat-failover-");
        this.reaper = ProcessReaper.start(data);
        Commands commands = new Commands(plan, data);
        this.nodes = IntStream.range(0, plan.ports().coordinators().size())
                .mapToObj(commands::coordinator)
                .map(command -> new JavaProcess(command, plan.logs().resolve(command.name() + ".log"), reaper))
                .toList();
        this.cluster = new Cluster(nodes, token);
    }

    /** Starts all nodes and waits until they are ready. */
    void start() {
        nodes.forEach(JavaProcess::start);
        nodes.forEach(JavaProcess::awaitReady);
    }

    List<URI> urls() {
        return nodes.stream().map(JavaProcess::url).toList();
    }

    JavaProcess awaitLeader() throws InterruptedException {
        return awaitLeader(cluster);
    }

    static JavaProcess awaitLeader(Cluster cluster) throws InterruptedException {
        long end = System.nanoTime() + ELECTION_LIMIT.toNanos();
        while (System.nanoTime() < end) {
            Optional<JavaProcess> leader = cluster.leader();
            if (leader.isPresent()) {
                return leader.get();
            }
            Thread.sleep(20);
        }
        throw new IllegalStateException("no leader after " + ELECTION_LIMIT);
    }

    JavaProcess awaitFollower() throws InterruptedException {
        JavaProcess leader = awaitLeader();
        return nodes.stream()
                .filter(node -> node.isAlive() && node != leader)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        nodes.stream().filter(JavaProcess::isAlive).forEach(JavaProcess::kill);
        reaper.close();
    }
}
