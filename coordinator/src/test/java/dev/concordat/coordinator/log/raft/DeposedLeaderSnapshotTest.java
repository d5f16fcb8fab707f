package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a late snapshot from a leader of an earlier term does not bring back that leader's members. */
@SequentialClusterTests
@Tag("slow")
class DeposedLeaderSnapshotTest {

    private static final RaftPeer REMOVED =
            RaftPeer.newBuilder().setId("removed").build();

    @Test
    void rejectedSnapshotLeavesTheMembersUnchanged(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = new InProcessCluster(directory, 1)) {
            cluster.startAll();
            RaftServer server = cluster.log(cluster.leader()).server();
            RaftGroupId group = server.getGroupIds().iterator().next();
            RaftServer.Division node = server.getDivision(group);
            List<RaftPeer> members = List.copyOf(node.getRaftConf().getCurrentPeers());

            var reply = DurableRpc.wrap(
                            server,
                            new AppendBatcher(() -> 1, () -> false, Duration.ofSeconds(1), Runnable::run),
                            new DurableAppends(Duration.ofSeconds(5)))
                    .installSnapshot(snapshot(node.getInfo().getCurrentTerm() - 1, group));

            assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.NOT_LEADER);
            assertThat(node.getRaftConf().getCurrentPeers()).containsExactlyElementsOf(members);
        }
    }

    private static InstallSnapshotRequestProto snapshot(long term, RaftGroupId group) {
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(REMOVED.getId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString())))
                .setLeaderTerm(term)
                .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.getDefaultInstance())
                .setLastRaftConfigurationLogEntryProto(LogEntryProto.newBuilder()
                        .setConfigurationEntry(
                                RaftConfigurationProto.newBuilder().addPeers(REMOVED.getRaftPeerProto())))
                .build();
    }
}
