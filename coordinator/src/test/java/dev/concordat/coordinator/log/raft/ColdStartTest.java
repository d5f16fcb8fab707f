package dev.concordat.coordinator.log.raft;

import static dev.concordat.coordinator.log.raft.InProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.verification.support.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that stop before or just after the first entry of a new cluster. */
@SequentialClusterTests
@Tag("slow")
class ColdStartTest {

    private final InProcessCluster cluster;

    ColdStartTest(@TempDir Path directory) {
        cluster = new InProcessCluster(directory, 3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void mistypedMemberCanBeCorrectedBeforeTheFirstElection() {
        List<RaftOptions.Member> members = cluster.options("n1").members();
        RaftOptions.Member mistyped = new RaftOptions.Member("m3", "127.0.0.1", Ports.free());
        cluster.views.put("n1", List.of(members.get(0), members.get(1), mistyped));
        cluster.start("n1");
        cluster.stop("n1");
        cluster.views.remove("n1");

        cluster.start("n1");
        cluster.start("n3");

        begin(cluster.leader());
        assertThat(cluster.read("n1").table().byId()).containsOnlyKeys(Samples.id(1));
    }

    @Test
    void followerWithOnlyTheFirstEntryCatchesUpAfterTheLeaderPurgedIt() {
        cluster.election.put("n3", Duration.ofMinutes(1));
        for (String node : cluster.nodes()) {
            cluster.start(node);
            try (ScriptedLeader first = new ScriptedLeader(cluster, node)) {
                assertThat(first.append(null, TermIndex.valueOf(1, 0)))
                        .succeedsWithin(TIMEOUT)
                        .isEqualTo(AppendResult.SUCCESS);
            }
            cluster.crash(node);
        }

        // A new term closes the segment of the first entry, so that the snapshot purges it alone.
        cluster.start("n1");
        cluster.start("n2");
        String leader = cluster.leader();
        begin(leader);
        cluster.log(leader).takeSnapshot();
        await().atMost(TIMEOUT)
                .until(() -> cluster.division(leader).getRaftLog().getStartIndex() == 1);
        RatisLog lagging = cluster.start("n3");

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(lagging.applied().table().byId()).containsOnlyKeys(Samples.id(0), Samples.id(1)));
    }

    private void begin(String leader) {
        Command begin = new Command.Begin(Samples.id(1), "order", Duration.ofMinutes(30), null);
        assertThat(cluster.log(leader).append(List.of(begin))).succeedsWithin(TIMEOUT);
    }
}
