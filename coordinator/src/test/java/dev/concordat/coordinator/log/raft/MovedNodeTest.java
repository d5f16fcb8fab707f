package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.log.MembershipChange;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that restart at an address other than the one that the cluster has for them. */
@SequentialClusterTests
@Tag("slow")
class MovedNodeTest {

    @TempDir
    Path directory = Path.of("");

    @Test
    void nodeDoesNotStartIfOtherMembersHaveItsOldAddress() {
        try (InProcessCluster cluster = new InProcessCluster(directory, 3)) {
            cluster.startAll();
            cluster.leader();
            // After this read, its log contains the other nodes' addresses.
            assertThat(cluster.log("n2").read()).succeedsWithin(InProcessCluster.TIMEOUT);
            String known = cluster.options("n2").self().address();
            cluster.stop("n2");
            cluster.move("n2");

            assertThatThrownBy(() -> cluster.start("n2"))
                    .isInstanceOf(LogStartException.class)
                    .hasMessageContaining("concordat.raft.address")
                    .hasMessageContaining(known)
                    .hasMessageContaining(cluster.options("n2").self().address());
        }
    }

    @Test
    void singleNodeCanChangeItsAddressAndAddMembers() {
        try (InProcessCluster cluster = new InProcessCluster(directory, 1)) {
            cluster.start("n1");
            cluster.leader();
            cluster.stop("n1");
            cluster.move("n1");
            cluster.start("n1");
            cluster.leader();
            cluster.join("n2");

            assertThat(cluster.log("n1").membership().addOrUpdate(cluster.memberSpec("n2", true), () -> {}))
                    .isInstanceOf(MembershipChange.Done.class);
            cluster.stop("n2");
            cluster.start("n2");
            assertThat(cluster.log("n2").read()).succeedsWithin(InProcessCluster.TIMEOUT);
        }
    }
}
