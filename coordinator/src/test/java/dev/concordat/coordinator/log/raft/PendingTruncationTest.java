package dev.concordat.coordinator.log.raft;

import static dev.concordat.coordinator.log.raft.InProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LeaderControl;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.Timestamp;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests S5 and L8 for a node that has truncated its log in memory, but not yet on disk. Ratis then still reports the
 * flush index of the discarded entries. The node is n1, and the test sends the requests of n3.
 */
@SequentialClusterTests
@SuppressWarnings("NullAway.Init") // set before each test
@Tag("slow")
class PendingTruncationTest {

    private static final long LAST_DISCARDED = 9;

    private final PausedLogWriter writer = new PausedLogWriter();
    private final RaftPortClient client = new RaftPortClient();
    private InProcessCluster cluster;
    private RaftServer.Division node;
    private RaftLog log;

    @BeforeEach
    void truncateWhileTheDiskHangs(@TempDir Path directory) throws Exception {
        cluster = new InProcessCluster(directory, 3);
        cluster.start("n1");
        assertThat(client.append(cluster.options("n1").self(), entries(1, 0, LAST_DISCARDED)))
                .succeedsWithin(TIMEOUT);
        writer.restart(cluster, "n1");
        RaftServer server = cluster.log("n1").server();
        node = server.getDivision(server.getGroupIds().iterator().next());
        log = node.getRaftLog();

        var unused = client.append(cluster.options("n1").self(), entries(2, 1, 1));

        await(() -> TermIndex.valueOf(2, 1).equals(log.getLastEntryTermIndex()));
        assertThat(log.getFlushIndex()).as("the defect in Ratis").isEqualTo(LAST_DISCARDED);
    }

    @AfterEach
    void stop() {
        writer.resume();
        client.close();
        cluster.nodes().forEach(cluster::crash);
    }

    @Test
    void newLeaderSendsHeartbeatsButCommitsNothingUntilItsLogIsTruncated() throws IOException {
        elect();

        for (int heartbeat = 0; heartbeat < 4; heartbeat++) {
            awaitResponseOfN2();
        }
        assertThat(log.getLastCommittedIndex())
                .as("the commit index while only n2 can write")
                .isEqualTo(RaftLog.INVALID_LOG_INDEX);

        writer.resume();

        assertThat(cluster.leader()).isEqualTo("n1");
    }

    @Test
    void nodeHaltsIfTheTruncationHangs() {
        await(() -> !cluster.halts.isEmpty());

        assertThat(cluster.halts.peek()).contains("entries 2 to 9 have not been removed from the disk");
    }

    /** A follower starts no election during an append, unless a vote request has restarted its election timer. */
    private void elect() throws IOException {
        cluster.election.put("n2", Duration.ofMinutes(5));
        cluster.start("n2");
        node.getRaftServer()
                .requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(header())
                        .setCandidateTerm(3)
                        .setCandidateLastEntry(TermIndex.valueOf(2, 1).toProto())
                        .build());
        await(() -> node.getInfo().isLeader());
    }

    private void awaitResponseOfN2() {
        Timestamp start = Timestamp.currentTime();
        await(() -> LeaderControl.appenders(node).stream()
                .map(LogAppender::getFollower)
                .anyMatch(follower -> follower.getId().toString().equals("n2")
                        && follower.getLastRpcResponseTime().compareTo(start) > 0));
    }

    private AppendEntriesRequestProto entries(long term, long first, long last) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
        if (first > 0) {
            request.setPreviousLog(log.getTermIndex(first - 1).toProto());
        }
        for (long index = first; index <= last; index++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(RaftLog.INVALID_LOG_INDEX)));
        }
        return request.build();
    }

    private RaftRpcRequestProto.Builder header() {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8("n3"))
                .setReplyId(ByteString.copyFromUtf8("n1"))
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                        RaftSettings.group(cluster.options("n1")).getGroupId()));
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(TIMEOUT).until(condition);
    }
}
