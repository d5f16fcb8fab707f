package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.health.NodeVitals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests L8 for a disk that hangs while Ratis writes a vote, when no entry is pending. */
@SequentialClusterTests
@Tag("slow")
class HungVoteTest {

    @Test
    void nodeHaltsWhileTheLockOfTheWriteIsHeld(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = new InProcessCluster(directory, 1)) {
            RaftServer.Division node = start(cluster);

            synchronized (node) {
                await().atMost(Duration.ofSeconds(40)).until(() -> !cluster.halts.isEmpty());
            }

            assertThat(cluster.halts.peek()).contains("the log is stuck: the log has not answered");
            assertThat(cluster.haltCauses.peek())
                    .hasMessageContainingAll(
                            "held by #" + Thread.currentThread().threadId(),
                            "- locked <org.apache.ratis.server.impl.RaftServerImpl@");
        }
    }

    @Test
    void lockMayBeHeldWhileASnapshotIsLoaded(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = new InProcessCluster(directory, 1)) {
            RaftServer.Division node = start(cluster);
            NodeVitals vitals = cluster.vitals(cluster.leader());
            CoordinatorStateMachine machine = (CoordinatorStateMachine) node.getStateMachine();
            machine.pause();
            machine.getLifeCycle().transition(LifeCycle.State.STARTING);
            awaitSample(vitals);

            synchronized (node) {
                awaitSample(vitals);
                awaitSample(vitals);
            }

            assertThat(cluster.halts).isEmpty();
        }
    }

    /** Every sample sets the lag after it has passed the lock. */
    private static void awaitSample(NodeVitals vitals) {
        vitals.setApplyLag(-1);
        await().until(() -> vitals.applyLag() >= 0);
    }

    private static RaftServer.Division start(InProcessCluster cluster) throws IOException {
        cluster.startAll();
        return cluster.division(cluster.leader());
    }
}
