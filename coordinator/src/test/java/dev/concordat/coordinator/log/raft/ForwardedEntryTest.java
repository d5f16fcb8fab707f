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
@OneClusterAtATime
@Tag("long")
class ForwardedEntryTest {

    /** An election timeout whose half, the heartbeat interval, is longer than any wait for a response in this test. */
    private static final Duration LONG = Duration.ofMinutes(2);

    /** The number of appends per node. */
    private static final int EACH = 40;

    @Test
    void appendOnAFollowerDoesNotWaitForTheNextHeartbeat(@TempDir Path directory) {
        try (Cluster three = new Cluster(directory, 3)) {
            three.election.put("n2", LONG);
            three.election.put("n3", LONG);
            three.startAll();
            assertThat(three.leader()).isEqualTo("n1");
            three.log("n1").membership().handOver("n2");
            assertThat(three.leader()).isEqualTo("n2");

            // Repeated, because after the first append the leader may have a message to send anyway.
            for (int i = 0; i < 50; i++) {
                append(three.log("n3"), List.of(new Command.Begin(Samples.id(i), null, Duration.ofMinutes(30))));
            }

            assertThat(three.log("n2").isAskedByOthers()).isTrue();
            assertThat(three.log("n3").isAskedByOthers()).isFalse();
        }
    }

    private static void append(RatisLog log, List<Command> commands) {
        log.append(commands)
                .orTimeout(Cluster.BOUND.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    @Test
    void concurrentAppendsOfAllNodesShareEntriesAndGetTheirReplies(@TempDir Path directory) {
        try (Cluster three = new Cluster(directory, 3)) {
            three.startAll();
            RatisLog leader = three.log(three.leader());
            raiseLevel(three);
            long before = leader.status().indices().last();
            List<CompletableFuture<List<Reply>>> appended = new ArrayList<>();
            List<TransactionId> begun = new ArrayList<>();

            for (int i = 0; i < EACH * 3; i++) {
                TransactionId id = Samples.id(i);
                begun.add(id);
                appended.add(three.log("n" + (i % 3 + 1))
                        .append(List.of(new Command.Begin(id, null, Duration.ofMinutes(30)))));
            }

            assertThat(appended)
                    .map(each -> each.orTimeout(Cluster.BOUND.toSeconds(), TimeUnit.SECONDS)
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
        try (Cluster three = new Cluster(directory, 3)) {
            three.startAll();
            raiseLevel(three);
            String leader = three.leader();
            List<String> followers =
                    three.nodes().stream().filter(node -> !node.equals(leader)).toList();
            Map<TransactionId, CompletableFuture<List<Reply>>> appended = new LinkedHashMap<>();
            for (int i = 0; i < EACH * 4; i++) {
                TransactionId id = Samples.id(i);
                appended.put(
                        id,
                        three.log(followers.get(i % 2))
                                .append(List.of(new Command.Begin(id, null, Duration.ofMinutes(30)))));
            }
            CompletableFuture.anyOf(appended.values().toArray(CompletableFuture[]::new))
                    .join();

            three.crash(leader);

            Map<TransactionId, String> told = new LinkedHashMap<>();
            appended.forEach((id, replies) -> told.put(
                    id,
                    replies.handle((done, failure) -> failure == null ? "there" : outcome(failure))
                            .orTimeout(Cluster.BOUND.toSeconds(), TimeUnit.SECONDS)
                            .join()));
            TransactionTable table =
                    three.log(followers.getFirst()).read().join().table();
            assertThat(told).containsValue("there");
            told.forEach((id, outcome) -> {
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

    private static void raiseLevel(Cluster cluster) {
        List<Command> commands = new ArrayList<>();
        cluster.nodes()
                .forEach(node -> commands.add(new Command.AnnounceNode(
                        new ClusterNode(node, "http://" + node, FeatureLevels.supported(), "1"))));
        commands.add(new Command.RaiseLevel(FeatureLevels.supported(), cluster.nodes()));
        append(cluster.log(cluster.leader()), commands);
    }
}
