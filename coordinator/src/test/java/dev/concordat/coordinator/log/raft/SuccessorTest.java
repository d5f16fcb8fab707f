package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SequentialClusterTests
class SuccessorTest {

    @Test
    void prefersTheLongestUptimeAmongFollowersThatCanTakeOver() {
        Duration day = Duration.ofDays(1);

        assertThat(Stream.of(
                                new Successor("silent", false, 0, day),
                                new Successor("lagging", true, Successor.MAX_MISSING_ENTRIES + 1, day),
                                new Successor("new and behind", true, 1, Duration.ZERO),
                                new Successor("new", true, 0, Duration.ZERO),
                                new Successor("old", true, Successor.MAX_MISSING_ENTRIES, Duration.ofHours(1)))
                        .sorted(Successor.BEST_FIRST))
                .extracting(Successor::node)
                .containsExactly("old", "new", "new and behind", "lagging", "silent");
    }

    @Test
    @Tag("slow")
    void stoppingLeaderPassesOverAFollowerThatHasJustRestarted(@TempDir Path directory) {
        try (InProcessCluster cluster = new InProcessCluster(directory, 3)) {
            cluster.nodes().forEach(node -> cluster.clocks.put(node, new ClusterClock(InstantSource.system())));
            cluster.startAll();
            for (int round = 0; round < 2; round++) {
                String leader = cluster.leader();
                List<String> followers = cluster.nodes().stream()
                        .filter(node -> !node.equals(leader))
                        .toList();
                String restarted = followers.get(round);
                cluster.stop(restarted);
                awaitSeenAs(false, cluster, leader, restarted);
                cluster.start(restarted);
                awaitSeenAs(true, cluster, leader, restarted);
                cluster.read(restarted);

                cluster.log(leader).transferLeadershipBeforeStop();

                assertThat(cluster.leader()).isEqualTo(followers.get(1 - round));
            }
        }
    }

    private static void awaitSeenAs(boolean up, InProcessCluster cluster, String observer, String node) {
        Awaitility.await()
                .atMost(InProcessCluster.TIMEOUT)
                .until(() -> cluster.log(observer).status().members().stream()
                        .anyMatch(member -> member.node().equals(node) && member.isUp() == up));
    }
}
