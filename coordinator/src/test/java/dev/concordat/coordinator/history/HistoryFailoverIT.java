package dev.concordat.coordinator.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.raft.RaftOptions;
import dev.concordat.coordinator.log.raft.RatisLog;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.PostgresServer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests three nodes with a real log, each of which writes to the same history while it is the leader. */
@Timeout(300)
@Tag("slow")
class HistoryFailoverIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MANY = 50;

    /** These branches need no delivery, so the transaction finishes with its decision. */
    private static final List<BranchSpec> READ =
            List.of(new BranchSpec(new BranchId("1"), new ParticipantName("bank-a"), null, Vote.READ_ONLY));

    /** A node's log and its history writer. */
    private record HistoryNode(HistoryFixture site, RatisLog log) {

        boolean isLeader() {
            return log.status().ready();
        }

        void close() {
            log.close();
            site.close();
        }
    }

    @TempDir
    private Path directory;

    private final SecureRandom random = new SecureRandom();
    private final Set<String> committed = new HashSet<>();

    @Test
    void leaderChangesCauseNoLostOrDuplicateRows() {
        Database database = PostgresServer.shared().createDatabase();
        List<RaftOptions.Member> members = IntStream.rangeClosed(1, 3)
                .mapToObj(i -> new RaftOptions.Member("n" + i, "127.0.0.1", Ports.free()))
                .toList();
        List<HistoryNode> nodes = members.stream()
                .map(member -> start(member.node(), members, new HistoryFixture(database, Duration.ofDays(1))))
                .toList();
        try {
            HistoryNode first = leader(nodes);
            commit(first);
            HistoryNode second = nodes.get((nodes.indexOf(first) + 1) % nodes.size());
            first.log().membership().transferLeadership(second.log().status().node());
            commit(leader(nodes));
            HistoryNode last = leader(nodes);
            commit(last);
            last.log().close();
            HistoryNode third = leader(nodes);
            commit(third);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(found(third)).containsExactlyInAnyOrderElementsOf(committed));
        } finally {
            nodes.forEach(HistoryNode::close);
        }
    }

    private HistoryNode start(String node, List<RaftOptions.Member> members, HistoryFixture site) {
        RaftOptions options = RaftOptions.of(node, "history", directory.resolve(node), members, false);
        return new HistoryNode(
                site, RatisLog.open(options, List.of(site.backlog()), new NodeVitals(), (reason, cause) -> {
                    throw new AssertionError(reason, cause);
                }));
    }

    private static HistoryNode leader(List<HistoryNode> nodes) {
        return await().atMost(TIMEOUT)
                .until(() -> nodes.stream().filter(HistoryNode::isLeader).findFirst(), found -> found.isPresent())
                .orElseThrow();
    }

    /** Commits until a number of further transactions are confirmed, retrying rejections and unknown outcomes. */
    private void commit(HistoryNode historyNode) {
        for (int i = 0; i < MANY; i++) {
            byte[] bits = new byte[TransactionId.RANDOM_BYTES];
            random.nextBytes(bits);
            TransactionId id = TransactionId.of(System.currentTimeMillis(), bits);
            await().atMost(TIMEOUT).ignoreException(CompletionException.class).until(() -> {
                historyNode
                        .log()
                        .append(List.of(new Command.DecideCommit(id, READ)))
                        .join();
                return true;
            });
            committed.add(id.value());
        }
    }

    private static List<String> found(HistoryNode historyNode) {
        TimeRange always = new TimeRange(null, null);
        TransactionSearch all = new TransactionSearch(always, null, null, null, null, null, 10 * MANY, null);
        return historyNode.site().reader().search(all).items().stream()
                .map(item -> item.view().transaction())
                .toList();
    }
}
