package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.TransactionTable;
import dev.concordat.protocol.TransactionId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests entries that a follower forwards to the leader. */
@SequentialClusterTests
@Tag("slow")
class ForwardedEntryTest {

    /** An election timeout whose half, the heartbeat interval, is longer than any wait for a response in this test. */
    private static final Duration LONG = Duration.ofMinutes(2);

    /** The number of appends per node. */
    private static final int EACH = 40;

    @Test
    void appendOnAFollowerDoesNotWaitForTheNextHeartbeat(@TempDir Path directory) {
        try (InProcessCluster cluster = new InProcessCluster(directory, 3)) {
            cluster.election.put("n2", LONG);
            cluster.election.put("n3", LONG);
            cluster.startAll();
            assertThat(cluster.leader()).isEqualTo("n1");
            cluster.log("n1").membership().transferLeadership("n2");
            assertThat(cluster.leader()).isEqualTo("n2");

            // Repeated, because after the first append the leader may have a message to send anyway.
            for (int i = 0; i < 50; i++) {
                append(
                        cluster.log("n3"),
                        List.of(new Command.Begin(Samples.id(i), null, Duration.ofMinutes(30), null)));
            }

            assertThat(cluster.log("n2").hasForwardedRequests()).isTrue();
            assertThat(cluster.log("n3").hasForwardedRequests()).isFalse();
        }
    }

    private static void append(RatisLog log, List<Command> commands) {
        log.append(commands)
                .orTimeout(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    @Test
    void concurrentAppendsOfAllNodesShareEntriesAndGetTheirReplies(@TempDir Path directory) {
        try (InProcessCluster cluster = new InProcessCluster(directory, 3)) {
            cluster.startAll();
            RatisLog leader = cluster.log(cluster.leader());
            raiseLevel(cluster);
            long before = leader.status().indices().last();
            List<CompletableFuture<List<Reply>>> appended = new ArrayList<>();
            List<TransactionId> begun = new ArrayList<>();

            for (int i = 0; i < EACH * 3; i++) {
                TransactionId id = Samples.id(i);
                begun.add(id);
                appended.add(cluster.log("n" + (i % 3 + 1))
                        .append(List.of(new Command.Begin(id, null, Duration.ofMinutes(30), null))));
            }

            assertThat(appended)
                    .map(each -> each.orTimeout(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .join())
                    .map(replies ->
                            ((Reply.Accepted) replies.getFirst()).transaction().id())
                    .isEqualTo(begun);
            assertThat(leader.status().indices().last() - before).isLessThan(EACH * 2);
        }
    }

    /**
     * Joint entries are in flight or queued when the leader dies. Every outcome that a caller received must be true.
     */
    @Test
    void forwardedAppendsReportTrueOutcomesWhenTheLeaderDies(@TempDir Path directory) {
        try (InProcessCluster cluster = new InProcessCluster(directory, 3)) {
            cluster.startAll();
            raiseLevel(cluster);
            String leader = cluster.leader();
            List<String> followers = cluster.nodes().stream()
                    .filter(node -> !node.equals(leader))
                    .toList();
            Map<TransactionId, CompletableFuture<List<Reply>>> appended = new LinkedHashMap<>();
            for (int i = 0; i < EACH * 4; i++) {
                TransactionId id = Samples.id(i);
                appended.put(
                        id,
                        cluster.log(followers.get(i % 2))
                                .append(List.of(new Command.Begin(id, null, Duration.ofMinutes(30), null))));
            }
            CompletableFuture.anyOf(appended.values().toArray(CompletableFuture[]::new))
                    .join();

            cluster.crash(leader);

            Map<TransactionId, String> reported = new LinkedHashMap<>();
            appended.forEach((id, replies) -> reported.put(
                    id,
                    replies.handle((done, failure) -> failure == null ? "there" : outcome(failure))
                            .orTimeout(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .join()));
            TransactionTable table =
                    cluster.log(followers.getFirst()).read().join().table();
            assertThat(reported).containsValue("there");
            reported.forEach((id, outcome) -> {
                if (!outcome.equals("unknown")) {
                    assertThat(table.find(id) != null).as(id + " " + outcome).isEqualTo(outcome.equals("there"));
                }
            });
        }
    }

    private static String outcome(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof LogRefusedException ? "not there" : "unknown";
    }

    private static void raiseLevel(InProcessCluster cluster) {
        List<Command> commands = new ArrayList<>();
        cluster.nodes()
                .forEach(node -> commands.add(new Command.AnnounceNode(
                        new ClusterNode(node, "http://" + node, FeatureLevels.supported(), "1"))));
        commands.add(new Command.RaiseLevel(FeatureLevels.supported(), cluster.nodes()));
        append(cluster.log(cluster.leader()), commands);
    }
}
