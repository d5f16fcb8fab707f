package dev.concordat.coordinator.log.raft;

import static dev.concordat.coordinator.log.raft.InProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.UnconnectedVoter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a leadership transfer that fails immediately. A successor that has just died causes that only if its connection
 * fails fast enough, so the test names one that has no appender.
 */
@SequentialClusterTests
@Tag("slow")
class FailedTransferTest {

    @Test
    void leaderAcceptsEntriesAfterwards(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = new InProcessCluster(directory, 2)) {
            cluster.startAll();
            String name = cluster.leader();
            RaftServer.Division leader = cluster.division(name);
            UnconnectedVoter.add(leader, "gone");

            try (RaftAdminClient admin = new RaftAdminClient(
                    leader.getGroup().getGroupId(), RaftTransport.of(cluster.options(name)), TIMEOUT)) {
                assertThatThrownBy(() -> admin.transferLeadership(leader.getPeer(), "gone", Duration.ofSeconds(1)))
                        .isInstanceOf(IOException.class);
            }

            Command begin = new Command.Begin(Samples.id(1), "order", Duration.ofMinutes(30), null);
            assertThat(cluster.log(name).append(List.of(begin))).succeedsWithin(TIMEOUT);
        }
    }
}
