package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a node votes once per term, even if a write of its election thread reaches the disk after a later vote. The
 * test acts as that thread and as the other candidates.
 */
class LateVoteWriteTest {

    private final InProcessCluster cluster;

    LateVoteWriteTest(@TempDir Path directory) {
        cluster = new InProcessCluster(directory, 3);
        cluster.election.put("n1", Duration.ofMinutes(1));
        cluster.start("n1");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** The thread reads the term and the vote in two steps, so they may belong to different moments. */
    @ParameterizedTest
    @CsvSource({"1, n1", "2, ''", "2, n3"})
    void nodeKeepsItsVoteAfterALateWriteAndARestart(long term, String votedFor) throws IOException {
        assertThat(grantsVote("n2", 2)).isTrue();

        write(term, votedFor);
        restart();

        assertThat(grantsVote("n3", 2)).isFalse();
        assertThat(grantsVote("n2", 2)).isTrue();
        assertThat(grantsVote("n3", 3)).isTrue();
        assertThat(cluster.halts).isEmpty();
    }

    @Test
    void nodeStoresAVoteInATermThatItAlreadyKnows() throws IOException {
        write(2, "");
        assertThat(grantsVote("n2", 2)).isTrue();

        restart();

        assertThat(grantsVote("n2", 2)).isTrue();
        assertThat(grantsVote("n3", 2)).isFalse();
    }

    private void write(long term, String votedFor) throws IOException {
        cluster.division("n1")
                .getRaftLog()
                .persistMetadata(RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(votedFor)));
    }

    private void restart() {
        cluster.crash("n1");
        cluster.start("n1");
    }

    private boolean grantsVote(String candidate, long term) throws IOException {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(candidate))
                        .setReplyId(ByteString.copyFromUtf8("n1"))
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                cluster.division("n1").getGroup().getGroupId())))
                .setCandidateTerm(term)
                .build();
        return cluster.log("n1").server().requestVote(request).getServerReply().getSuccess();
    }
}
