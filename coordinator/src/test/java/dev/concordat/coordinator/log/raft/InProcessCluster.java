package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.ClusterMembership;
import dev.concordat.coordinator.log.LogObserver;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.ratis.server.RaftServer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A cluster of in-process nodes under one directory. */
final class InProcessCluster implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Free space below which a node accepts no new work. */
    static final long MIN_FREE_BYTES = 1024 * 1024;

    private static final AtomicInteger COUNT = new AtomicInteger();

    /** Unique, because clusters in one process share the state that Ratis keeps per group. */
    final String id = "test-" + COUNT.incrementAndGet();

    private final Path directory;
    private final long snapshotEvery;
    private final List<RaftOptions.Member> members = new ArrayList<>();
    private final Map<String, RaftOptions.Member> joining = new TreeMap<>();
    private final Map<String, RatisLog> running = new ConcurrentSkipListMap<>();

    /** Free bytes per node; plenty by default. */
    final Map<String, Long> free = new ConcurrentHashMap<>();

    /** The TLS context with which a node talks to the others; none by default. */
    final Map<String, Supplier<SSLContext>> tls = new ConcurrentHashMap<>();

    /** The election timeout per node; one second by default. */
    final Map<String, Duration> election = new ConcurrentHashMap<>();

    /** The clock per node. By default it is the system's, with which nodes do not query each other. */
    final Map<String, InstantSource> clocks = new ConcurrentHashMap<>();

    /** The member list that each node is configured with; the real addresses by default. */
    final Map<String, List<RaftOptions.Member>> views = new ConcurrentHashMap<>();

    private final Map<String, NodeVitals> vitals = new ConcurrentHashMap<>();

    /** The reasons for which nodes would have halted outside a test. */
    final Queue<String> halts = new ConcurrentLinkedQueue<>();

    final Queue<Throwable> haltCauses = new ConcurrentLinkedQueue<>();

    InProcessCluster(Path directory, int size) {
        this(directory, size, RaftOptions.DEFAULT_SNAPSHOT_EVERY);
    }

    InProcessCluster(Path directory, int size, long snapshotEvery) {
        this.directory = directory;
        this.snapshotEvery = snapshotEvery;
        for (int i = 1; i <= size; i++) {
            members.add(new RaftOptions.Member("n" + i, "127.0.0.1", Ports.free()));
        }
    }

    RaftOptions options(String node) {
        RaftOptions.@Nullable Member joins = joining.get(node);
        List<RaftOptions.Member> known = joins == null ? views.getOrDefault(node, members) : List.of(joins);
        Duration shortest = election.getOrDefault(node, Duration.ofSeconds(1));
        RaftOptions defaults = RaftOptions.of(node, id, directory.resolve(node), known, joins != null);
        return new RaftOptions(
                node,
                id,
                defaults.dataDir(),
                known,
                joins != null,
                snapshotEvery,
                MIN_FREE_BYTES,
                // Slower than in production, because the test machine may pause for a while.
                new RaftOptions.Timing(
                        shortest, shortest.multipliedBy(2), Duration.ofSeconds(10), Duration.ofSeconds(15)),
                clocks.getOrDefault(node, defaults.clock()),
                tls.get(node));
    }

    RatisLog start(String node, LogObserver... observers) {
        vitals.remove(node);
        RatisLog log = RatisLog.open(
                options(node),
                List.of(observers),
                vitals(node),
                (reason, cause) -> {
                    if (cause != null) {
                        haltCauses.add(cause);
                    }
                    halts.add(node + ": " + reason);
                },
                () -> free.getOrDefault(node, Long.MAX_VALUE));
        running.put(node, log);
        return log;
    }

    NodeVitals vitals(String node) {
        return vitals.computeIfAbsent(node, any -> new NodeVitals());
    }

    /** Starts a node that waits to be added. */
    RatisLog join(String node, LogObserver... observers) {
        joining.put(node, new RaftOptions.Member(node, "127.0.0.1", Ports.free()));
        return start(node, observers);
    }

    /** Gives a stopped node another address, in its own settings only. */
    void move(String node) {
        members.replaceAll(member ->
                member.node().equals(node) ? new RaftOptions.Member(node, member.host(), Ports.free()) : member);
    }

    ClusterMembership.MemberSpec memberSpec(String node, boolean voter) {
        return new ClusterMembership.MemberSpec(node, options(node).self().address(), voter);
    }

    void startAll() {
        nodes().forEach(this::start);
    }

    List<String> nodes() {
        return members.stream().map(RaftOptions.Member::node).toList();
    }

    void stop(String node) {
        @Nullable RatisLog log = running.remove(node);
        if (log != null) {
            log.close();
        }
    }

    /** Stops the node without notifying the others, as in a crash. */
    void crash(String node) {
        @Nullable RatisLog log = running.remove(node);
        if (log != null) {
            log.shutdown();
        }
    }

    /** Returns whether the node is running and was not closed directly. */
    boolean isRunning(String node) {
        return running.containsKey(node) && log(node).status().role() != LogStatus.RaftRole.DOWN;
    }

    RatisLog log(String node) {
        @Nullable RatisLog log = running.get(node);
        if (log == null) {
            throw new IllegalStateException(node + " does not run");
        }
        return log;
    }

    RaftServer.Division division(String node) throws IOException {
        RaftServer server = log(node).server();
        return server.getDivision(server.getGroupIds().iterator().next());
    }

    /** Waits for a leader that has applied all earlier entries. */
    String leader() {
        return Awaitility.await().atMost(TIMEOUT).until(this::readyLeader, name -> !name.isEmpty());
    }

    /** Reads linearizably. Like a client, it repeats a read that is refused during an election, which a pause can cause. */
    CoordinatorState read(String node) {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(e -> e.getCause() instanceof LogRefusedException)
                .until(() -> log(node).read().join(), state -> true);
    }

    String follower() {
        String leader = leader();
        return running.keySet().stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private String readyLeader() {
        for (RatisLog log : running.values()) {
            LogStatus status = log.status();
            if (status.ready()) {
                return status.node();
            }
        }
        return "";
    }

    Path directory(String node) {
        return directory.resolve(node);
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }
}
