package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests L8 for a disk that hangs while Ratis writes a vote, when no entry is pending. */
@SequentialClusterTests
class HungVoteTest {

    @Test
    void nodeHaltsWhileTheLockOfTheWriteIsHeld(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = new InProcessCluster(directory, 1)) {
            cluster.startAll();
            RaftServer server = cluster.log(cluster.leader()).server();
            RaftServer.Division node =
                    server.getDivision(server.getGroupIds().iterator().next());

            synchronized (node) {
                await().atMost(Duration.ofSeconds(40)).until(() -> !cluster.halts.isEmpty());
            }

            assertThat(cluster.halts.peek()).contains("the log is stuck: the log has not answered");
        }
    }
}
