package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.protocol.AbortReason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three nodes, one of which has a nearly full disk (R3). */
@SequentialClusterTests
@Tag("slow")
class FullDiskTest {

    @TempDir
    Path directory = Path.of("");

    private @Nullable InProcessCluster created;
    private int begun;

    @BeforeEach
    void threeNodes() {
        InProcessCluster cluster = new InProcessCluster(directory, 3);
        created = cluster;
        cluster.startAll();
        cluster.leader();
    }

    @AfterEach
    void stop() {
        cluster().close();
    }

    private InProcessCluster cluster() {
        return Objects.requireNonNull(created);
    }

    @Test
    void leaderLowOnDiskTransfersLeadershipAndNoNodeRejectsWork() {
        String leader = cluster().leader();
        String full = cluster().follower();
        cluster().free.put(full, InProcessCluster.MIN_FREE_BYTES - 1);
        cluster().free.put(leader, InProcessCluster.MIN_FREE_BYTES - 1);

        Awaitility.await().atMost(InProcessCluster.TIMEOUT).until(() -> {
            Throwable refusal = catchThrowable(() -> begin(full));
            if (refusal != null && refusal.getCause() instanceof LogRefusedException cause) {
                assertThat(cause.reason()).isNotEqualTo(LogRefusedException.Reason.ALL_DISKS_LOW);
            }
            return !Set.of(leader, full).contains(cluster().leader());
        });

        begin(leader);
        begin(full);
        begin(cluster().leader());
    }

    @Test
    void clusterLowOnDiskRejectsNewWorkButFinishesBegunWork() {
        String leader = cluster().leader();
        String follower = cluster().follower();
        begin(leader);
        cluster().nodes().forEach(node -> cluster().free.put(node, InProcessCluster.MIN_FREE_BYTES - 1));

        awaitRefusal(leader);
        // Awaited too: the leader may just have transferred leadership to a node that has not checked its disk since.
        awaitRefusal(follower);
        append(follower, new Command.DecideAbort(Samples.id(0), AbortReason.REQUESTED, null, List.of()));
        append(leader, new Command.AdvanceTime());

        cluster().free.clear();
        Awaitility.await()
                .atMost(InProcessCluster.TIMEOUT)
                .ignoreException(CompletionException.class)
                .until(() -> {
                    begin(follower);
                    return true;
                });
    }

    @Test
    void stoppedNodeCountsAsOneWithoutSpace() {
        String leader = cluster().leader();
        cluster().stop(cluster().follower());

        cluster().nodes().forEach(node -> cluster().free.put(node, InProcessCluster.MIN_FREE_BYTES - 1));

        awaitRefusal(leader);
    }

    private void awaitRefusal(String node) {
        Awaitility.await().atMost(InProcessCluster.TIMEOUT).untilAsserted(() -> assertRefused(node));
    }

    private void assertRefused(String node) {
        assertThatThrownBy(() -> begin(node))
                .hasCauseInstanceOf(LogRefusedException.class)
                .satisfies(refused -> {
                    LogRefusedException cause = (LogRefusedException) Objects.requireNonNull(refused.getCause());
                    assertThat(cause.reason()).isEqualTo(LogRefusedException.Reason.ALL_DISKS_LOW);
                    assertThat(cause.getMessage()).contains("are free in " + directory, "concordat.disk.min-free");
                });
    }

    private void begin(String node) {
        append(node, new Command.Begin(Samples.id(begun++), null, Duration.ofMinutes(1), null));
    }

    private void append(String node, Command command) {
        var unused = cluster()
                .log(node)
                .append(List.of(command))
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
    }
}
