package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests one follower during a cold start that takes several terms. The test acts as the leaders. */
@SuppressWarnings("NullAway.Init") // set before each test
class VerifiedCommitTest {

    private InProcessCluster cluster;
    private RatisLog follower;

    @BeforeEach
    void startFollower(@TempDir Path directory) {
        cluster = new InProcessCluster(directory, 3);
        cluster.election.put("n1", Duration.ofMinutes(1));
        follower = cluster.start("n1");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void heartbeatOfALaterLeaderDoesNotCommitEntryZeroOfAnEarlierOne() throws IOException {
        send(from("n2", 1, -1).addEntries(entry(1, 0)));

        // The other two have committed their own entry 0, and the heartbeat overtakes it.
        send(from("n3", 3, 0));
        long afterHeartbeat = follower.status().indices().commit();
        send(from("n3", 3, 0).addEntries(entry(3, 0)));
        AppendResult next = send(from("n3", 3, 1)
                .setPreviousLog(TermIndexProto.newBuilder().setTerm(3).setIndex(0))
                .addEntries(entry(3, 1)));

        assertThat(next).isEqualTo(AppendResult.SUCCESS);
        assertThat(afterHeartbeat).isEqualTo(-1);
        assertThat(follower.status().indices().commit()).isEqualTo(1);
    }

    @Test
    void requestThatStartsAtEntryZeroCommitsNothingBeyondItsOwnEntries() throws IOException {
        send(from("n2", 1, -1).addEntries(entry(1, 0)).addEntries(entry(1, 1)));

        send(from("n3", 3, 1).addEntries(entry(1, 0)));

        assertThat(follower.status().indices().commit()).isZero();
    }

    private AppendResult send(AppendEntriesRequestProto.Builder request) throws IOException {
        RaftServer rpcServer = DurableRpc.wrap(
                follower.server(),
                new AppendBatcher(() -> 1, () -> false, Duration.ofSeconds(1), Runnable::run),
                new DurableAppends(Duration.ofSeconds(5)));
        return rpcServer.appendEntriesAsync(request.build()).join().getResult();
    }

    private AppendEntriesRequestProto.Builder from(String leader, long term, long commit) {
        RaftGroupId group = follower.server().getGroupIds().iterator().next();
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(leader))
                        .setReplyId(ByteString.copyFromUtf8("n1"))
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group)))
                .setLeaderTerm(term)
                .setLeaderCommit(commit);
    }

    private static LogEntryProto entry(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(-1))
                .build();
    }
}
