package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.verification.support.ClosedPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.util.FileUtils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node that lost its whole directory cannot vote again under its name (S19). */
@SequentialClusterTests
@Tag("slow")
class WipedNodeCheckTest {

    @TempDir
    Path directory = Path.of("");

    @Test
    void nodeThatLostItsDirectoryIsRefusedWithTheFix() throws IOException {
        try (InProcessCluster cluster = new InProcessCluster(directory, 3)) {
            cluster.startAll();
            announce(cluster, "n2");
            cluster.stop("n2");
            FileUtils.deleteFully(cluster.directory("n2"));

            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> cluster.start("n2"))
                        .isInstanceOf(LogStartException.class)
                        .hasMessageContaining("knows node n2")
                        .hasMessageContaining("add it under a new concordat.node-id");
            }
            assertThat(cluster.directory("n2")).doesNotExist();
        }
    }

    /** A follower detects the loss too, regardless of which node leads or whether there is a leader. */
    @Test
    void followerWithoutALeaderAlsoDetectsALostDirectory() throws IOException {
        try (InProcessCluster cluster = new InProcessCluster(directory, 3)) {
            cluster.startAll();
            announce(cluster, "n2");
            cluster.stop("n2");
            cluster.stop("n3");
            FileUtils.deleteFully(cluster.directory("n2"));

            assertThatThrownBy(() -> cluster.start("n2")).hasMessageContaining("n1 knows node n2");
        }
    }

    @Test
    void lateFirstStartIsNotMistakenForALostDirectory() {
        try (InProcessCluster cluster = new InProcessCluster(directory, 3)) {
            cluster.start("n1");
            cluster.start("n2");
            announce(cluster, "n1");

            cluster.start("n3");

            Awaitility.await()
                    .atMost(InProcessCluster.TIMEOUT)
                    .until(() -> cluster.log("n3").applied().nodes().find("n1") != null);
        }
    }

    /** Announces the node, as each node does once it serves, and waits until every running node has applied that. */
    private static void announce(InProcessCluster cluster, String node) {
        ClusterNode self = new ClusterNode(node, ClosedPort.URL, FeatureLevels.supported(), "test");
        cluster.log(cluster.leader())
                .append(List.of(new Command.AnnounceNode(self)))
                .join();
        Awaitility.await()
                .atMost(InProcessCluster.TIMEOUT)
                .until(() -> cluster.nodes().stream()
                        .filter(cluster::isRunning)
                        .allMatch(each -> cluster.log(each).applied().nodes().find(node) != null));
    }
}
