package dev.concordat.coordinator.log.raft;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests three nodes whose connections freeze without an error. The tests run concurrently, since they only wait. */
@Execution(ExecutionMode.CONCURRENT)
@SuppressWarnings("NullAway.Init") // set before each test
@Tag("slow")
class StalledReplicationTest {

    /** The name of a transaction, and so part of its entry and of no heartbeat. */
    private static final String MARKER = "freezes-its-connection";

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Map<List<String>, FaultyLink> links = new HashMap<>();
    private InProcessCluster cluster;
    private String leader;
    private String follower;

    @BeforeEach
    void startThreeNodesBehindRelays(@TempDir Path directory) throws IOException {
        cluster = new InProcessCluster(directory, 3);
        for (String node : cluster.nodes()) {
            cluster.views.put(node, membersBehindRelays(node));
        }
        cluster.startAll();
        await(() -> cluster.nodes().stream().allMatch(this::isConfirmed));
        leader = cluster.leader();
        follower = others(leader).getFirst();
    }

    private List<RaftOptions.Member> membersBehindRelays(String node) {
        List<RaftOptions.Member> members =
                new ArrayList<>(List.of(cluster.options(node).self()));
        for (String other : others(node)) {
            FaultyLink link = new FaultyLink(cluster.options(other).self().port());
            links.put(List.of(node, other), link);
            members.add(new RaftOptions.Member(other, "127.0.0.1", link.port()));
        }
        return members;
    }

    @AfterEach
    void stop() {
        for (FaultyLink link : links.values()) {
            link.close();
        }
        cluster.nodes().forEach(cluster::crash);
        assertThat(cluster.halts).isEmpty();
    }

    @Test
    void leaderReconnectsToFollowerWhoseMachineVanished() {
        others(follower).forEach(node -> link(node, follower).freezeOpenConnections());

        begin(leader, 1, "plain").join();

        await(() -> hasApplied(follower, 1) && isConfirmed(follower));
    }

    @Test
    void followerThatGetsHeartbeatsButNoEntriesIsNotReadyUntilReconnected() {
        others(follower).forEach(node -> link(node, follower).freezeOn(MARKER));

        begin(leader, 1, MARKER).join();

        await(() -> !isConfirmed(follower) && status(follower).leader() != null);
        assertThat(hasApplied(follower, 1)).isFalse();
        links.values().forEach(link -> link.freezeOn(null));
        await(() -> hasApplied(follower, 1) && isConfirmed(follower));
    }

    @Test
    void followerThatCannotReachItsLeaderIsNotReadyUntilItReconnects() {
        // On a busy machine, an election can give the follower a new connection before it notices the frozen one.
        for (int attempts = 1; !noticesFreezeWithinItsTerm(); attempts++) {
            assertThat(attempts).isLessThan(10);
        }

        await(() -> isConfirmed(follower));
        assertThat(cluster.log(follower).read()).succeedsWithin(TIMEOUT);
    }

    private boolean noticesFreezeWithinItsTerm() {
        leader = cluster.leader();
        follower = others(leader).getFirst();
        long term = status(leader).term();
        await(() -> isConfirmed(follower));
        AtomicBoolean noticed = new AtomicBoolean();
        await(() -> {
            noticed.set(!isConfirmed(follower));
            if (!noticed.get()) {
                others(follower).forEach(node -> link(follower, node).freezeOpenConnections());
            }
            return noticed.get() || status(follower).term() != term;
        });
        return noticed.get();
    }

    @Test
    void leaderThatCannotCommitIsNotReadyAndStepsDown() {
        // On a busy machine, an election can end the leader's term before it notices the stall.
        int number = 1;
        while (!stallsWithinItsTerm(number)) {
            assertThat(++number).as("attempts").isLessThan(10);
        }

        await(() -> others(leader).stream().anyMatch(node -> status(node).ready()));
        begin(cluster.leader(), number + 1, "plain").join();
        await(() -> !cluster.vitals(leader).isCommitStalled());
    }

    /** Freezes the leader's connections on a new entry, and returns whether it reports the stall before its term ends. */
    private boolean stallsWithinItsTerm(int number) {
        leader = cluster.leader();
        long term = status(leader).term();
        String marker = MARKER + number;
        links.forEach((ends, link) -> link.freezeOn(ends.getFirst().equals(leader) ? marker : null));
        var unused = begin(leader, number, marker);

        AtomicBoolean stalled = new AtomicBoolean();
        await(() -> {
            stalled.set(cluster.vitals(leader).isCommitStalled());
            return stalled.get()
                    || status(leader).term() != term
                    || !status(leader).ready();
        });
        return stalled.get();
    }

    @Test
    void idleClusterStaysReadyKeepsItsConnectionsAndAppendsNothing() {
        LogStatus before = status(leader);
        AtomicLong closed = new AtomicLong();

        // Twelve seconds cover the checks until a node is not ready and until it reconnects. They start again after a
        // stall of the machine, which can leave the nodes without a leader until they are no longer ready.
        Awaitility.await().during(Duration.ofSeconds(12)).atMost(TIMEOUT).until(() -> {
            long now = closedConnections();
            return closed.getAndSet(now) == now && cluster.nodes().stream().allMatch(this::isConfirmed);
        });

        // An election on a busy machine adds one entry.
        LogStatus after = status(leader);
        assertThat(after.indices().last() - before.indices().last()).isLessThanOrEqualTo(after.term() - before.term());
    }

    private long closedConnections() {
        return links.values().stream().mapToLong(FaultyLink::closedConnections).sum();
    }

    private CompletableFuture<List<Reply>> begin(String node, int number, String name) {
        return cluster.log(node)
                .append(List.of(new Command.Begin(Samples.id(number), name, Duration.ofMinutes(30), null)));
    }

    private boolean hasApplied(String node, int number) {
        return cluster.log(node).applied().table().find(Samples.id(number)) != null;
    }

    private boolean isConfirmed(String node) {
        return cluster.vitals(node).isLeaderConfirmed();
    }

    private LogStatus status(String node) {
        return cluster.log(node).status();
    }

    private List<String> others(String node) {
        return cluster.nodes().stream().filter(other -> !other.equals(node)).toList();
    }

    private FaultyLink link(String from, String to) {
        return requireNonNull(links.get(List.of(from, to)));
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(TIMEOUT).until(condition);
    }
}
