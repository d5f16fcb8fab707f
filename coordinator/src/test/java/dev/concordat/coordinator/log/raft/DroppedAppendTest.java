package dev.concordat.coordinator.log.raft;

import static dev.concordat.coordinator.log.raft.InProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LeaderControl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a follower that installs a snapshot while writes are queued, which Ratis then never completes. */
@SequentialClusterTests
@Tag("long")
class DroppedAppendTest {

    @Test
    void followerAcknowledgesAndCanLeadAfterASnapshotDroppedItsWrites(@TempDir Path directory) throws Exception {
        PausedLogWriter writer = new PausedLogWriter();
        try (InProcessCluster cluster = new InProcessCluster(directory, 3);
                RaftPortClient client = new RaftPortClient()) {
            // The term must not change while the writer is paused, so no node may time out on a busy machine.
            cluster.election.put("n1", Duration.ofSeconds(3));
            cluster.election.put("n2", Duration.ofMinutes(1));
            cluster.election.put("n3", Duration.ofMinutes(1));
            cluster.startAll();
            RatisLog leader = cluster.log(cluster.leader());
            begin(leader, 1);
            assertThat(cluster.log("n2").read()).succeedsWithin(TIMEOUT);
            writer.restart(cluster, "n2");
            RatisLog follower = cluster.log("n2");
            begin(leader, 2);
            await().atMost(TIMEOUT)
                    .until(() -> follower.status().indices().last()
                            == leader.status().indices().last());

            assertThat(client.install(cluster.options("n2").self(), snapshotForN2(leader)))
                    .succeedsWithin(TIMEOUT)
                    .extracting(InstallSnapshotReplyProto::getResult)
                    .isEqualTo(InstallSnapshotResult.SUCCESS);
            writer.resume();

            cluster.crash("n3");
            begin(leader, 3);
            await().atMost(TIMEOUT).until(() -> {
                leader.membership().transferLeadership("n2");
                return follower.isReadyLeader();
            });
            begin(follower, 4);
        } finally {
            writer.resume();
        }
    }

    private static void begin(RatisLog node, int number) {
        assertThat(node.append(List.of(new Command.Begin(Samples.id(number), "order", Duration.ofMinutes(30), null))))
                .succeedsWithin(TIMEOUT);
    }

    /** Takes a snapshot, which fits into one chunk. */
    private static InstallSnapshotRequestProto snapshotForN2(RatisLog leader) throws IOException {
        leader.takeSnapshot();
        RaftServer.Division division = leader.server()
                .getDivision(leader.server().getGroupIds().iterator().next());
        return LeaderControl.appenders(division).stream()
                .filter(appender -> appender.getFollowerId().toString().equals("n2"))
                .findFirst()
                .orElseThrow()
                .newInstallSnapshotRequests(
                        "snapshot", division.getStateMachine().getLatestSnapshot())
                .iterator()
                .next();
    }
}
